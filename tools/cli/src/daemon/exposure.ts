// An insecure cluster is exposed only as far as its operator has said (docs/operate/networking.md).
import { subscribe } from 'node:diagnostics_channel';
import { type Address, formatAddress, isLoopback } from '@rfs/base/address';
import {
  type Config,
  clientOptions,
  datanodeOptions,
  defaultOf,
  isSecure,
  kmsOptions,
  namenodeOptions,
  type Option,
  s3Options,
} from '@rfs/base/config';
import type { Logger } from '@rfs/base/log';
import { LISTENING_CHANNEL, resolveUncached } from '@rfs/base/network';
import { defaultFsAuthority, internalNameservices, namenodesOf } from '@rfs/client/namenodes';

const DATANODE_ADDRESSES = [
  datanodeOptions.dataAddress,
  datanodeOptions.ipcAddress,
  datanodeOptions.httpAddress,
  datanodeOptions.httpsAddress,
];

/**
 * The defaults that take the place of 0.0.0.0, by key, if the cluster is insecure and all namenodes accept RPC only on
 * loopback. Otherwise there are none. Throws ConfigError.
 */
export async function loopbackDefaults(config: Config): Promise<Record<string, string>> {
  if (isSecure(config)) return {};
  const hosts = rpcHostsOf(config);
  let firstAddress: string | undefined;
  for (const host of hosts) {
    // A name without an address may be that of another machine.
    const found = await resolveUncached(host).catch(() => undefined);
    if (found === undefined || !found.every(isLoopback)) return {};
    firstAddress ??= found[0];
  }
  const [rpcHost] = hosts;
  if (rpcHost === undefined) return {};
  const loopback = firstAddress === '::1' ? '::1' : '127.0.0.1';
  const isUnset = (option: Option<unknown>): boolean => config.sourceOf(option) === 'default';
  const on = (host: string) => (option: Option<Address>) => [option.key, formatAddress({ ...defaultOf(option), host })];
  // Clients contact all ports of a datanode at the address of its data port.
  const dataHost =
    datanodeOptions.dataAddress.type.parse(config.raw(datanodeOptions.dataAddress.key) ?? '')?.host ?? '';
  const datanodeHost = isLoopback(dataHost) ? dataHost : loopback;
  return Object.fromEntries([
    ...DATANODE_ADDRESSES.map(on(datanodeHost)),
    // WebHDFS redirects clients to this name.
    ...(isUnset(datanodeOptions.httpAddress) ? [[datanodeOptions.hostname.key, datanodeHost]] : []),
    // Clients take the host of an unset HTTP address from the RPC address.
    ...(isUnset(namenodeOptions.namenodeHttpAddress) ? [[namenodeOptions.httpBindHost.key, rpcHost]] : []),
    ...(isUnset(namenodeOptions.namenodeHttpsAddress) ? [[namenodeOptions.httpsBindHost.key, rpcHost]] : []),
    ...[s3Options.s3Address, s3Options.s3AdminAddress].map(on(loopback)),
    [kmsOptions.kmsHost.key, loopback],
  ]);
}

/** The hosts on which the namenodes accept RPC. For a namenode, its own is the first. Empty without a namenode. */
function rpcHostsOf(config: Config): string[] {
  const own = config.get(clientOptions.namenodeRpcAddress);
  const authorities = [...internalNameservices(config), ...(own === undefined ? [defaultFsAuthority(config)] : [])];
  const others = authorities.filter((each) => each !== '').flatMap((each) => namenodesOf(each, config));
  const hosts = [...(own === undefined ? [] : [own]), ...others].map(({ host }) => host);
  const bindHosts = [...config.withPrefix(namenodeOptions.rpcBindHost.key).values()].filter((host) => host !== '');
  return hosts.length === 0 ? [] : [...hosts, ...bindHosts];
}

/** In an insecure cluster, logs a warning for each port of this process that other machines can reach. */
export function warnAboutOpenPorts(config: Config, log: Pick<Logger, 'warn'>): void {
  if (isSecure(config)) return;
  subscribe(LISTENING_CHANNEL, (message) => {
    const address = message as Address;
    if (isLoopback(address.host)) return;
    log.warn('this port is open to other machines, and the cluster has no authentication', {
      address: formatAddress(address),
      remedy: 'secure the cluster (docs/secure/authentication.md), or trust every machine that can reach its ports',
    });
  });
}
