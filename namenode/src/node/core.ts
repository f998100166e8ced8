import { type Config, namenodeOptions as options } from '@rfs/base/config';
import { type Failure, FailureError } from '@rfs/base/failure';
import type { LogIndex } from '@rfs/base/ids';
import type { Lifecycle } from '@rfs/base/lifecycle';
import { Metrics } from '@rfs/base/metrics';
import { SlowOperationLog } from '@rfs/base/slow-operations';
import { RowMiss, type Store } from '@rfs/base/store';
import { failure } from '@rfs/protocol/exceptions';
import { BlockManager, blockManagerConfig, type StoragePolicyLookup } from '../blocks/index.js';
import { defaultStoragePolicy } from '../clients/index.js';
import { type ClusterIdentity, createClusterIdentity } from '../consensus/replicator/index.js';
import { namespaceStateIdentity } from '../datanodes/index.js';
import { NamenodeMetrics } from '../endpoints/index.js';
import type { NamenodeEnv, NodeConfig } from '../environment/index.js';
import { rpcAddress } from '../environment/index.js';
import {
  CommandKind,
  LogCommandEncoder,
  NEWEST_LOG_VERSION,
  raftGroupIdOf,
  StateMachine,
  storagePolicyById,
  storagePolicyOf,
} from '../namespace/index.js';
import type { ReplicatedLog } from '../runtime/index.js';
import type { NamenodeState, NamenodeStateListener } from '../storage/index.js';
import {
  checkNotExportedToApache,
  type NameDirectories,
  openIntegrityHistory,
  openLocalState,
  openNameDirectories,
  openRemoteState,
  SavedBlockMap,
} from '../storage/index.js';
import type { StoreLocation } from '../store/index.js';
import { fetchClusterIdentity } from './federation/root-group.js';
import { openRaftMember, type RaftMember } from './member/group.js';
import { recordSlowJournalWrites } from './slow-calls.js';

/** A namenode's state, and its membership in the Raft group whose log changes that state. */
export interface NamenodeCore extends RaftMember {
  readonly directories: NameDirectories;
  readonly blocks: BlockManager;
  readonly savedBlockMap: SavedBlockMap;
  readonly state: NamenodeState;
  /** The log to which commands are proposed. */
  readonly replicatedLog: ReplicatedLog;
  readonly machine: StateMachine;
  readonly metrics: Metrics;
  readonly nodeMetrics: NamenodeMetrics;
  readonly slowOperations: SlowOperationLog;
  /** Why this node's state must not be read by work that bypasses the router, such as an export; undefined if it may. */
  checkState(): Failure | undefined;
  /** Takes an error of another thread that reads the store at `location`. Records damage, unless that store was replaced. */
  reportReadError(error: Error, location: StoreLocation): void;
  /** Must complete before the replicator creates a group. Throws StartRefused. */
  prepareBootstrap(): Promise<void>;
}

/** Mode of the root of a new filesystem. */
const ROOT_MODE = 0o755;

/** Opens the store and the journal. It replays no entries and serves no calls yet. */
export async function openNamenodeCore(
  config: Config,
  env: NamenodeEnv,
  nodeConfig: NodeConfig,
  bootstraps: boolean,
  listener: NamenodeStateListener,
  lifecycle: Lifecycle,
): Promise<NamenodeCore> {
  const directories = await openNameDirectories(config, env, lifecycle);
  checkNotExportedToApache(env.disk, directories.first);
  const history = openIntegrityHistory(directories.first, env, lifecycle);

  const unset = defaultStoragePolicy(config);
  const policyOf: StoragePolicyLookup = (owner) => {
    // While a remote store is unavailable, a block is repaired as if its file had no policy. The mover can correct the
    // placement later.
    const inode = machine.misses.orMiss(() => machine.tree.byId(owner));
    return storagePolicyById(inode === undefined || inode instanceof RowMiss ? 0 : storagePolicyOf(inode), unset);
  };
  const startedMs = env.clock.monotonicMs();
  const blocks = new BlockManager(
    config.live((now) => blockManagerConfig(now, startedMs)),
    env.random.fork('blocks'),
    policyOf,
    ({ alive, name: datanode, uuid, lastUpdateMs }) => {
      const silentMs = Math.round(env.clock.monotonicMs() - lastUpdateMs);
      if (alive) env.log.info('a dead datanode has returned', { datanode, uuid });
      else env.log.warn('a datanode counts as dead', { datanode, uuid, silentMs });
    },
  );
  const openMachine = (store: Store, maxBatchBytes?: number): StateMachine =>
    new StateMachine(store, blocks.events, {
      maxBatchBytes,
      hashSeed: env.random.fork('hashes').uint32(),
      defectFound: (index, error) => env.log.error('a log entry has triggered a bug in this program', { index, error }),
    });
  const savedBlockMap = new SavedBlockMap(env, directories.first, blocks);
  lifecycle.add('saved block map', () => savedBlockMap.save(lifecycle));
  const isLocal = config.get(options.store) === '';
  const openState = isLocal ? openLocalState : openRemoteState;
  const state = await openState({
    config,
    env,
    directories,
    history,
    isAlone: nodeConfig.isAlone,
    openMachine,
    listener,
    lifecycle,
  });
  lifecycle.add('binding of the block map', () => savedBlockMap.bind());
  const { machine } = state;
  const metrics = new Metrics();
  const nodeMetrics = new NamenodeMetrics(metrics);
  const slowOperations = new SlowOperationLog(env.clock, env.log);
  const { additional } = nodeConfig;
  let fetched: ClusterIdentity | undefined;
  const persist = (index: number): void => {
    state.requireCheckpoint?.(index);
    if (state.checkpointIndex() < index) return;
    state.store.whenDurable((error) => {
      if (error === null) member.replicator.compactBelow((index + 1) as LogIndex);
      else env.log.warn('the store could not be flushed, so damaged entries of the journal are kept', { error });
    });
  };
  const base = {
    directories,
    history,
    state: { ...state, blocks, persist },
    observer: recordSlowJournalWrites(config, env.clock, slowOperations, directories.journal, nodeMetrics),
    bootstraps,
    bootstrap: () => bootstrapCommand(config, env, additional?.name, fetched),
    isRestorePending: () => machine.state.isRestorePending,
    versions: {
      known: NEWEST_LOG_VERSION,
      get valid() {
        return machine.state.version;
      },
    },
  };
  const member = await openRaftMember(config, env, nodeConfig, base, lifecycle);
  // With a remote store, a namenode starts from the leader's last checkpoint, and not from the state at its own stop.
  if (isLocal)
    await savedBlockMap.load(() => namespaceStateIdentity(machine, state.store, member.group.incarnation?.id));
  const replicatedLog = state.attach(member);
  directories.start();
  const prepareBootstrap = async (): Promise<void> => {
    fetched = additional && (await fetchClusterIdentity(additional, member.secret, env));
  };
  return {
    ...member,
    prepareBootstrap,
    reportReadError: (error, location) => {
      if (!isLocal || location === state.location) state.store.report(error);
    },
    checkState: () => {
      if (member.replicator.isWithdrawn)
        return failure('RetriableException', `${member.group.fault}; use another namenode`);
      return state.store.damage && failure('IOException', state.store.damage.message);
    },
    state,
    replicatedLog,
    directories,
    blocks,
    savedBlockMap,
    machine,
    metrics,
    nodeMetrics,
    slowOperations,
  };
}

/** The first entry of a new log: the identity of this filesystem, and its root directory. */
function bootstrapCommand(
  config: Config,
  env: NamenodeEnv,
  nameservice: string | undefined,
  identity = createClusterIdentity(env.clock, env.random, rpcAddress(config).host),
): { clusterId: string; entry: Uint8Array } {
  const header = { timeMs: env.clock.nowMs(), user: '', groups: [], superuser: true, callId: -1 };
  const entry = new LogCommandEncoder().encode(CommandKind.BOOTSTRAP, header, {
    ...identity,
    rootOwner: env.user,
    rootGroup: config.get(options.supergroup),
    rootMode: ROOT_MODE,
    version: NEWEST_LOG_VERSION,
    nameservice,
  });
  return { clusterId: raftGroupIdOf(identity.clusterId, nameservice), entry };
}

/** Makes the store durable, so that another thread can read it. The refusal of `checkState` becomes a FailureError. */
export function flushStoreForReaders({ state, checkState }: NamenodeCore, done: (error: Error | null) => void): void {
  state.store.whenDurable((error) => {
    const refusal = checkState();
    done(refusal === undefined ? error : new FailureError(refusal));
  });
}
