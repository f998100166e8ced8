import { formatAddress } from '@rfs/base/address';
import { type Config, namenodeOptions as options } from '@rfs/base/config';
import { Lifecycle } from '@rfs/base/lifecycle';
import { ProgramLauncher } from '@rfs/base/threads';
import { addFederationProtocol, addForwardProtocol } from '../endpoints/index.js';
import type { NamenodeEnv, NodeConfig } from '../environment/index.js';
import { discardRestoredState } from '../offline/index.js';
import type { NamenodeStateListener } from '../storage/index.js';
import { checkNoApacheFileSystem, mayBootstrap } from './bootstrap.js';
import { openNamenodeCore } from './core.js';
import { startEcConversionCleaner } from './ec-conversion-cleaner.js';
import type { FeatureProvidedDeps, NamenodeFeature } from './feature.js';
import { runSpareNamenode, waitForSpareAssignment } from './federation/spare.js';
import { logInMember } from './login.js';
import { mustRejoinRaftGroup } from './member/conflicting-groups.js';
import { startRaftGroupJoiner, transferLeadership } from './member/group.js';
import { withJournalRepair } from './member/journal-repair.js';
import { checkFeatureSettings } from './missing-features.js';
import { openHttpServer } from './ports/http-server.js';
import { openPeerServer } from './ports/peer-server.js';
import { type ListenAddress, openRpcServer } from './ports/rpc-server.js';
import { openServices } from './services/open-services.js';

export interface RunningNamenode {
  readonly rpc: ListenAddress;
  readonly http: ListenAddress;
  close(): Promise<void>;
}

/**
 * Builds a namenode from its configuration, from the store up to the ports. Its components close in reverse order.
 * Resolves once the namenode serves calls. A single namenode serves calls after it has replayed its log. A member of a
 * group serves them as soon as its ports are open, because the group contacts it there, and client calls may wait for
 * the leader.
 * @param bootstrap an empty directory becomes a new filesystem even though other members are configured
 */
export async function startNamenode(
  config: Config,
  system: NamenodeEnv,
  features: readonly NamenodeFeature[],
  bootstrap = false,
): Promise<RunningNamenode> {
  checkFeatureSettings(config, features);
  const start = (removed?: () => void): Promise<RunningNamenode> =>
    withJournalRepair(config, system, (nodeConfig, isRejoining) =>
      startMember(config, system, nodeConfig, features, bootstrap && !isRejoining && removed === undefined, removed),
    );
  return config.get(options.isSpare) ? runSpareNamenode(config, system, start) : start();
}

/** @param removed only for a spare; called when its group has removed it */
async function startMember(
  config: Config,
  system: NamenodeEnv,
  nodeConfig: NodeConfig,
  features: readonly NamenodeFeature[],
  bootstrap: boolean,
  removed?: () => void,
): Promise<RunningNamenode> {
  const { clock, log } = system;
  const lifecycle = new Lifecycle(clock, log, config.get(options.closeTimeoutMs));
  const env = await logInMember(config, system, lifecycle);
  const alone = nodeConfig.isAlone;
  // The services are built on the core, and the core reports to them once the replicator has started.
  const listener: NamenodeStateListener = {
    applied: () => running.services.applied(),
    replaced: (done) => running.services.stateReplaced(done),
  };
  if (alone || bootstrap) checkNoApacheFileSystem(config, env.disk);
  const giveUp = async (refusal: unknown): Promise<never> => {
    await lifecycle.close();
    throw refusal;
  };
  // It starts before the store is opened, whose descriptor it would otherwise inherit and keep.
  const programs = new ProgramLauncher();
  lifecycle.add('launcher of programs', () => programs.close());
  const core = await openNamenodeCore(config, env, nodeConfig, alone || bootstrap, listener, lifecycle).catch(giveUp);
  const opened = { config, env, lifecycle, metrics: core.metrics, machine: core.machine };
  const supplied: FeatureProvidedDeps = {};
  for (const feature of features) Object.assign(supplied, await feature.open?.(opened).catch(giveUp));
  const running = await openServices(config, env, core, supplied, programs.run, lifecycle).catch(giveUp);
  const { replicator } = core;
  const { mustJoin } = replicator;
  // If the log names other members, the node needs its ports to get a leader, whatever the settings say.
  const servesAlone = alone && replicator.isSoleVoter;
  if (servesAlone) {
    const leads = running.begin();
    replicator.start(() => undefined);
    await leads;
  }
  const rpc = await openRpcServer(config, env, core, running, lifecycle).catch(giveUp);
  const member = await openPeerServer(
    config,
    env,
    core,
    {
      add: (table) => {
        addForwardProtocol(table, running.services.routing.forwarded);
        addFederationProtocol(table, running.services.federation.participant);
      },
      stateId: () => core.machine.appliedIndex,
      onCall: core.nodeMetrics.onCall,
    },
    lifecycle,
  );
  const http = await openHttpServer({ config, env, core, running, rpc }, features, lifecycle).catch(giveUp);
  const ports = { rpc: rpc.port, http: http.port, member };
  const joining = startRaftGroupJoiner(config, env, core, ports, lifecycle);
  if (!servesAlone) {
    if (await mustRejoinRaftGroup(env, core).catch(giveUp)) {
      log.warn('another member was restored from the same backup; this node deletes its own copy and joins that group');
      await lifecycle.close();
      await discardRestoredState(config, system);
      return startMember(config, system, nodeConfig, features, false, removed);
    }
    const leads = running.begin();
    const { datanodes } = running.services;
    const creates = mustJoin && (alone || bootstrap) && (await mayBootstrap({ config, env, core, joining, datanodes }));
    if (creates) await core.prepareBootstrap();
    if (creates || !mustJoin) replicator.start(() => undefined);
    // The operator may stop this node as soon as it serves. By then the new file system must be on disk.
    if (creates) await leads;
  }
  core.membershipManager.start();
  core.rivals.start();
  startEcConversionCleaner(config, env, core, formatAddress(rpc), lifecycle);
  if (removed === undefined) joining.start();
  else {
    waitForSpareAssignment(config, env, core, lifecycle, (assignment) =>
      startRaftGroupJoiner(config, env, core, ports, lifecycle, { ...assignment, removed }).start(),
    );
  }
  log.info('namenode serves', {
    rpc: formatAddress(rpc),
    http: formatAddress(http),
    cluster: core.machine.identity?.clusterId,
    applied: core.machine.appliedIndex,
  });
  return {
    rpc,
    http,
    close: async () => {
      core.savedBlockMap.saveAtClose(() => running.services.canSaveBlockMap);
      await transferLeadership(core, clock);
      if (core.group.members.length > 1) await rpc.retire();
      await lifecycle.close();
    },
  };
}
