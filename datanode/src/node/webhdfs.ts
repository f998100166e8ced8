import { type Address, formatAddress } from '@rfs/base/address';
import { type Config, isSecure, webOptions } from '@rfs/base/config';
import type { Lifecycle } from '@rfs/base/lifecycle';
import { isConfigured, namenodesOf, ownAuthority } from '@rfs/client/namenodes';
import type { HttpPlugin } from '@rfs/protocol/http';
import { ClientPool, datanodeWebHdfs } from '@rfs/webhdfs/datanode';
import type { BlockPoolService } from '../reports/index.js';
import type { LocalReads } from '../transfer/index.js';
import { callingAddress } from './addresses.js';
import type { DatanodeEnv } from './env.js';

/**
 * The datanode's part of WebHDFS. It is a DFS client that reads this datanode's replicas without the network.
 * @param dataHost the host of the data port. Namenodes know the datanode by this address, so the client calls from it
 */
export function openWebHdfs(
  config: Config,
  { clock, random, log, tracer, credentials }: DatanodeEnv,
  lifecycle: Lifecycle,
  localReplicas: LocalReads | undefined,
  dataHost: string,
  service: Pick<BlockPoolService, 'namenodes'>,
): HttpPlugin {
  const callFrom = (host: string): string | undefined => callingAddress(dataHost, host);
  // Another nameservice's files can be used while the configured one is down.
  const unlisted = (authority: string): Address[] | undefined => {
    const named = service.namenodes.find(({ name, nameservice }) => name === authority && nameservice !== '');
    const others = service.namenodes.filter((each) => each !== named && each.nameservice === named?.nameservice);
    return named && [named, ...others].flatMap(({ name }) => namenodesOf(name, config));
  };
  const fileSystems = new ClientPool({
    credentials,
    config,
    clock,
    random: random.fork('webhdfs'),
    tracer,
    localReplicas,
    callFrom,
    unlisted,
  });
  lifecycle.add('WebHDFS clients', () => fileSystems.close());
  const own = namenodesOf(ownAuthority(config), config).map(formatAddress);
  const isOwn = (authority: string) =>
    namenodesOf(authority, config).every((each) => own.includes(formatAddress(each)));
  return datanodeWebHdfs({
    fileSystems,
    defaultAuthority: ownAuthority(config),
    // The settings may name other clusters too, which must not get the tokens of this one.
    isOwnNamenode: (authority) =>
      unlisted(authority) !== undefined || (isConfigured(authority, config) && (!isSecure(config) || isOwn(authority))),
    isSecure: isSecure(config),
    staticUser: config.get(webOptions.staticWebUser),
    patterns: { user: config.get(webOptions.webUserPattern), acl: config.get(webOptions.webAclPattern) },
    logger: log,
    tracer,
  });
}
