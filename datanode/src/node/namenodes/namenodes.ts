import { formatAddress } from '@rfs/base/address';
import { type Address, type Config, datanodeOptions as options } from '@rfs/base/config';
import { firstCertificateExpiryMs } from '@rfs/base/tls';
import { type LivenessProbe, protocols, ReconnectingRpcClient, RpcClientIdentity } from '@rfs/protocol/rpc';

import {
  NamenodeActor,
  namenodeActorIntervals,
  SchedulingDelayMonitor,
  type UnopenedDirectoryFailure,
} from '../../namenodes/index.js';
import type { DatanodeBaseServices } from '../base-services.js';
import type { DataLayer } from '../data-layer.js';
import { namenodeAddresses, outboundSourceAddress } from './addresses.js';
import { discoverUnlistedNamenodes, hostResolverOf } from './namenode-discovery.js';

/** The actors control retries, so the connections have no backoff of their own. */
const NO_PAUSE = { firstMs: 0, maxMs: 0 };
/**
 * The connect timeout, as a multiple of the RPC silence timeout. TCP retransmits with exponential backoff, so a new
 * connection attempt succeeds sooner than a pending one.
 */
const CONNECT_TIMEOUT_FACTOR = 2;

/** The connections of a datanode to its namenodes (BlockPoolManager). */
export interface NamenodeConnections {
  /**
   * Connects to the namenodes that `newer` lists, and disconnects from those that neither `newer` nor the namenodes
   * list. Throws ConfigError if `newer` lists no namenode.
   */
  refresh(newer: Config): Promise<void>;
  stop(): Promise<void>;
}

/** Starts to report to all namenodes. */
export function startNamenodeReporting(
  { config, env, latencies, certificates }: DatanodeBaseServices,
  data: DataLayer,
  failedDirectories: () => readonly UnopenedDirectoryFailure[],
): NamenodeConnections {
  const {
    clock,
    random,
    log,
    defer,
    user,
    platform: { network },
  } = env;
  const { namenodes: pool, counters, cache } = data;
  const times = config.live(namenodeActorIntervals);
  const schedulingDelay = new SchedulingDelayMonitor(clock, random.fork('scheduling delay'));
  const stallMs = config.get(options.rpcSilenceMs);
  const connectTimeoutMs = Math.min(config.get(options.rpcConnectTimeoutMs), CONNECT_TIMEOUT_FACTOR * stallMs);
  // After a network failure, a connection can stay silent for a long time although the network works again.
  const livenessProbe: LivenessProbe = {
    silenceMs: stallMs,
    responseMs: stallMs,
    probe: (client, done, timeoutMs) =>
      client.call(protocols.datanode, 'versionRequest', {}, done, { timeoutMs, isProbe: true }),
  };
  /** The function that disconnects from each namenode, by host:port. */
  const leaves = new Map<string, () => Promise<void>>();
  let members: readonly string[] = [];
  let noteNamenodes: (announced: readonly string[]) => void;
  let stopping = false;
  const reportTo = ({ host, port }: Address): void => {
    const name = formatAddress({ host, port });
    if (stopping || leaves.has(name)) return;
    const client = new ReconnectingRpcClient(
      {
        host,
        port,
        bindAddress: outboundSourceAddress(data.dataHost),
        // After a fallback to IPv6, the datanode would be advertised at an address that Hadoop's clients cannot use.
        avoidsIpv6: true,
        user,
        credentials: env.credentials,
        protocol: protocols.datanode,
        identity: new RpcClientIdentity(random.fork(name)),
        clock,
        network,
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
      times,
      latencies: latencies.reports,
      load: () => ({
        copies: counters.copies + counters.reconstructionXmits,
        transfers: counters.active,
        readBytes: counters.bytesRead,
        writtenBytes: counters.bytesWritten,
        parity: data.pool?.reconstructions.parity.message,
        slowPeers: data.peers.slow(clock.monotonicMs()),
        schedulingDelayMs: config.get(options.findsSlowPeers) ? schedulingDelay.medianMs : 0,
        certificateExpiryMs: firstCertificateExpiryMs(certificates),
        slowDisks: data.slowDisks,
      }),
      repairs: () => data.pool?.commands.repairs,
      cache,
      failedDirectories,
      defer,
      onNamenodeList: (announced) => {
        members = announced;
        noteNamenodes(announced);
      },
    });
    leaves.set(name, async () => {
      leaves.delete(name);
      const stopped = actor.stop();
      // Closing the connection aborts its pending calls.
      client.close();
      await stopped;
      pool.remove(actor);
    });
    pool.add(actor);
    actor.start();
  };
  const connect = (listed: readonly Address[]): void => {
    noteNamenodes = discoverUnlistedNamenodes(listed, hostResolverOf(network), (address) => {
      const namenode = formatAddress(address);
      if (stopping || leaves.has(namenode)) return;
      log.info('also connecting to a namenode address that is not in the configuration', { namenode });
      reportTo(address);
    });
    for (const address of listed) reportTo(address);
  };
  connect(namenodeAddresses(config));
  return {
    async refresh(newer) {
      const listed = namenodeAddresses(newer);
      connect(listed);
      const wanted = new Set([...listed.map(formatAddress), ...members]);
      const unwanted = [...leaves].filter(([name]) => !wanted.has(name));
      await Promise.all(unwanted.map(([, leave]) => leave()));
      log.info('reloaded the list of namenodes', { namenodes: [...leaves.keys()] });
    },
    async stop() {
      stopping = true;
      schedulingDelay.close();
      await Promise.all([...leaves.values()].map((leave) => leave()));
    },
  };
}
