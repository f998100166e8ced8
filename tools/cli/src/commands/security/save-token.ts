import { formatAddress } from '@rfs/base/address';
import { type Address, type Config, clientOptions } from '@rfs/base/config';
import { resolveUncached } from '@rfs/base/network';
import { configuredHttpAddresses } from '@rfs/client/http';
import { KMS_TOKEN_KIND } from '@rfs/client/kms';
import { namenodesOf, nameserviceOf } from '@rfs/client/namenodes';
import type { TokenProto } from '@rfs/protocol/messages';
import { DELEGATION_TOKEN_KIND, writeTokenFile } from '@rfs/protocol/tokens';

/**
 * Writes a delegation token into a file for HADOOP_TOKEN_FILE_LOCATION. Hadoop's clients choose a token by its kind and
 * by the name of its service, so the file has a copy for each name of the file system. Throws when it cannot be written.
 */
export async function saveToken(path: string, token: TokenProto, authority: string, config: Config): Promise<void> {
  const nameservice = nameserviceOf(authority, config);
  const logical = (scheme: string): string[] => (nameservice === undefined ? [] : [`ha-${scheme}:${nameservice}`]);
  const rpc = [...logical('hdfs'), ...(await servicesOf(namenodesOf(authority, config)))];
  const web = [...logical('swebhdfs'), ...(await servicesOf(configuredHttpAddresses(authority, config, 'https')))];
  const kms = config.get(clientOptions.keyProviderPath);
  writeTokenFile(path, [
    ...rpc.map((service) => ({ ...token, kind: DELEGATION_TOKEN_KIND, service })),
    ...web.map((service) => ({ ...token, kind: 'SWEBHDFS delegation', service })),
    // Hadoop presents no other token kind to a KMS. `rfs kms` has the namenodes verify the token.
    ...(kms === undefined ? [] : [{ ...token, kind: KMS_TOKEN_KIND, service: kms }]),
  ]);
}

/**
 * The token service names, by IP address and by host name, because hadoop.security.token.service.use_ip selects the
 * form (SecurityUtil.buildTokenService).
 */
async function servicesOf(addresses: readonly Address[]): Promise<string[]> {
  const services = new Set<string>();
  for (const { host, port } of addresses) {
    // The token file may be used on a machine that can resolve names which this machine cannot.
    const found = await resolveUncached(host).catch(() => []);
    for (const address of found) services.add(formatAddress({ host: address, port }));
    services.add(formatAddress({ host: host.toLowerCase(), port }));
  }
  return [...services];
}
