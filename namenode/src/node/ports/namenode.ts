import { hostname } from 'node:os';
import { formatAddress } from '@rfs/base/address';
import { type Config, isSecure, namenodeOptions as options, redactUrlPassword } from '@rfs/base/config';
import type { ProcessMonitor } from '@rfs/base/metrics';
import { usesKerberos } from '@rfs/protocol/kerberos';
import { CorruptFileListCache } from '../../admin/index.js';
import { HDFS_VERSION } from '../../datanodes/index.js';
import { StateMachineStatusView } from '../../endpoints/index.js';
import type { NamenodeEnv } from '../../environment/index.js';
import { serviceConfig } from '../config.js';
import type { NamenodeCore } from '../core.js';
import type { FeatureStatus } from '../feature.js';
import type { NamenodeServices } from '../services/open-services.js';
import type { RpcEndpoint } from './rpc-server.js';

/** A namenode whose RPC port is open. Everything on its HTTP port is built on this. */
export interface Namenode {
  readonly config: Config;
  readonly env: NamenodeEnv;
  readonly core: NamenodeCore;
  readonly running: NamenodeServices;
  readonly rpc: RpcEndpoint;
}

/** What the JMX beans and the pages show of a namenode. */
export function createNamenodeStatusView(
  { config, env: { clock }, core, running, rpc }: Namenode,
  process: ProcessMonitor,
  status: () => FeatureStatus,
): StateMachineStatusView {
  const { machine, blocks, replicator, nodeMetrics, directories } = core;
  const startedMs = clock.nowMs();
  let leads = replicator.leading;
  let lastTransitionMs = startedMs;
  core.group.watch(() => {
    if (leads !== replicator.leading) lastTransitionMs = clock.nowMs();
    leads = replicator.leading;
  });
  const { scheduler } = running.services.runtime;
  const corruptFiles = new CorruptFileListCache({ machine, blocks, config: serviceConfig(config) }, scheduler, clock);
  return new StateMachineStatusView({
    machine,
    blocks,
    clock,
    role: () => (replicator.leading ? 'active' : 'standby'),
    votes: () => core.group.votes,
    fault: () => core.group.fault,
    store: () =>
      core.state.remote && { ...core.state.remote.status(), url: redactUrlPassword(config.get(options.store)) },
    backups: () => status().backups,
    policies: () => status().policies,
    lastTransitionMs: () => lastTransitionMs,
    deletesFromMs: startedMs + config.get(options.deletionDelayMs),
    process,
    corruptFiles: () => corruptFiles.read(),
    hostAndPort: formatAddress(rpc),
    hostName: hostname(),
    version: HDFS_VERSION,
    isSecure: isSecure(config),
    usesKerberos: usesKerberos(config),
    minFreeRatio: config.get(options.retentionMinFreeRatio),
    startedMs,
    maxObjects: config.get(options.maximumObjects),
    nameDirs: () => ({ active: directories.working, failed: directories.failed }),
    staleIntervalMs: config.get(options.staleIntervalMs),
    rpc: () => ({
      ...rpc.stats,
      port: rpc.port,
      connectionsByUser: rpc.connectionsByUser(),
      queue: running.services.routing.callQueue,
      methods: nodeMetrics.methodTotals,
    }),
    journal: () => {
      const { count: syncs, entries, seconds: syncSeconds } = nodeMetrics.journalWrites;
      return { syncs, entries, syncSeconds, ...running.stored() };
    },
  });
}
