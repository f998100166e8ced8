import { type Address, formatAddress } from '@rfs/base/address';
import { datanodeOptions, isSecure, webOptions } from '@rfs/base/config';
import { defaultFsAuthority, isConfiguredAuthority, namenodesOf } from '@rfs/client/namenodes';
import type { HttpPlugin } from '@rfs/protocol/http';
import { DfsClientPool, datanodeWebHdfsPlugin } from '@rfs/webhdfs/datanode';
import type { InProcessReads } from '../../transfer/index.js';
import type { DatanodeEnv } from '../env.js';
import { outboundSourceAddress } from '../namenodes/addresses.js';
import type { DatanodeWorkerContext, KnownNamenode } from './worker-data.js';

/** How long a worker caches the list of namenodes that it gets from the main thread. */
const NAMENODES_KNOWN_MS = 1000;

/** The WebHDFS service of a worker. It uses a DFS client that accesses local replicas without the network. */
export function openWebHdfs(
  { config, log, lifecycle, main, count: workers }: DatanodeWorkerContext,
  { clock, random, tracer, credentials }: Pick<DatanodeEnv, 'clock' | 'random' | 'tracer' | 'credentials'>,
  localReplicas: InProcessReads,
): HttpPlugin {
  // Namenodes know the datanode by the host of its data port, so the client calls from there.
  const dataHost = config.get(datanodeOptions.dataAddress).host;
  let namenodes: readonly KnownNamenode[] = [];
  let untilMs = 0;
  const learnNamenodes = async (): Promise<void> => {
    if (clock.monotonicMs() < untilMs) return;
    namenodes = await main.call('namenodes');
    untilMs = clock.monotonicMs() + NAMENODES_KNOWN_MS;
  };
  const callFrom = outboundSourceAddress(dataHost);
  // The files of other nameservices remain accessible while the configured nameservice is down.
  const unlisted = (authority: string): Address[] | undefined => {
    const named = namenodes.find(({ name, nameservice }) => name === authority && nameservice !== '');
    const others = namenodes.filter((each) => each !== named && each.nameservice === named?.nameservice);
    return named && [named, ...others].flatMap(({ name }) => namenodesOf(name, config));
  };
  const fileSystems = new DfsClientPool({
    credentials,
    config,
    clock,
    random: random.fork('webhdfs'),
    tracer,
    localReplicas,
    callFrom,
    findUnlistedNamenodes: unlisted,
    pools: workers,
  });
  lifecycle.add('WebHDFS clients', () => fileSystems.close());
  const own = namenodesOf(defaultFsAuthority(config), config).map(formatAddress);
  const isOwn = (authority: string) =>
    namenodesOf(authority, config).every((each) => own.includes(formatAddress(each)));
  return datanodeWebHdfsPlugin({
    fileSystems,
    defaultAuthority: defaultFsAuthority(config),
    async isOwnNamenode(authority) {
      await learnNamenodes();
      // The configuration may also name other clusters, which must not receive this cluster's tokens.
      return (
        unlisted(authority) !== undefined ||
        (isConfiguredAuthority(authority, config) && (!isSecure(config) || isOwn(authority)))
      );
    },
    isSecure: isSecure(config),
    staticUser: config.get(webOptions.staticWebUser),
    patterns: { user: config.get(webOptions.webUserPattern), acl: config.get(webOptions.webAclPattern) },
    logger: log,
    tracer,
  });
}
