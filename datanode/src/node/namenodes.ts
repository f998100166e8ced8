import { formatAddress } from '@rfs/base/address';
import { type Address, type Config, datanodeOptions as options } from '@rfs/base/config';
import { ClientIdentity, type LivenessProbe, protocols, ReconnectingRpcClient } from '@rfs/protocol/rpc';
import { type BlockPoolService, type FailedDirectory, NamenodeActor } from '../reports/index.js';
import type { TransferCounters } from '../transfer/index.js';
import { callingAddress, namenodeAddresses } from './addresses.js';
import type { DatanodeEnv } from './env.js';
import { actorTimes } from './settings.js';
import { resolveHost, unlistedNamenodes } from './unlisted.js';

/** The actors decide when to try again, so the connections themselves accept every attempt at once. */
const NO_PAUSE = { firstMs: 0, maxMs: 0 };
/**
 * The time limit for connecting, as a multiple of the silence limit. TCP repeats lost packets at ever longer intervals,
 * so a new attempt succeeds earlier.
 */
const CONNECT_SILENCES = 2;

/** Starts to report to all namenodes. The returned function stops that. */
export function reportToNamenodes(
  config: Config,
  env: DatanodeEnv,
  pool: BlockPoolService,
  counters: TransferCounters,
  failedDirectories: readonly FailedDirectory[],
): () => Promise<void> {
  const { clock, random, log, defer, user } = env;
  const dataHost = config.get(options.dataAddress).host;
  const stallMs = config.get(options.rpcSilenceMs);
  const connectTimeoutMs = Math.min(config.get(options.rpcConnectTimeoutMs), CONNECT_SILENCES * stallMs);
  // After a network failure, a connection can stay silent for a long time although the network works again.
  const livenessProbe: LivenessProbe = {
    silenceMs: stallMs,
    answerMs: stallMs,
    ask: (client, done, timeoutMs) => client.call(protocols.datanode, 'versionRequest', {}, done, { timeoutMs }),
  };
  const clients: ReconnectingRpcClient[] = [];
  const reportTo = ({ host, port }: Address): void => {
    const name = formatAddress({ host, port });
    const client = new ReconnectingRpcClient(
      {
        host,
        port,
        bindAddress: callingAddress(dataHost, host),
        user,
        credentials: env.credentials,
        protocol: protocols.datanode,
        identity: new ClientIdentity(random.fork(name)),
        clock,
        connectTimeoutMs,
        livenessProbe,
        callTimeoutMs: config.get(options.rpcTimeoutMs),
        pingMs: config.get(options.rpcPingIntervalMs),
        onClosed: () => actor.connectionLost(),
      },
      NO_PAUSE,
    );
    const actor: NamenodeActor = new NamenodeActor(pool, {
      name,
      caller: client,
      clock,
      random: random.fork(`reports to ${name}`),
      log,
      times: actorTimes(config),
      load: () => ({
        copies: counters.copies,
        transfers: counters.active,
        readBytes: counters.bytesRead,
        writtenBytes: counters.bytesWritten,
        slowPeers: counters.peers.slow(clock.monotonicMs()),
      }),
      failedDirectories,
      defer,
      onNamenodeList: noteNamenodes,
    });
    clients.push(client);
    pool.add(actor);
    actor.start();
  };
  const listed = namenodeAddresses(config);
  let stopping = false;
  const noteNamenodes = unlistedNamenodes(listed, resolveHost, (address) => {
    if (stopping) return;
    log.info('connects also to an address of a namenode that is not in the settings', {
      namenode: formatAddress(address),
    });
    reportTo(address);
  });
  for (const address of listed) reportTo(address);
  return async () => {
    stopping = true;
    const stopped = pool.namenodes.map((actor) => actor.stop());
    // Closing the connections ends the calls on them.
    for (const client of clients) client.close();
    await Promise.all(stopped);
  };
}
