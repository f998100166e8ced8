import { join } from 'node:path';
import { type Config, namenodeOptions as options } from '@rfs/base/config';
import type { Lifecycle } from '@rfs/base/lifecycle';
import { Metrics } from '@rfs/base/metrics';
import { BlockManager, type PolicyOf } from '../blocks/index.js';
import { makeIdentity } from '../consensus/replicator/index.js';
import { NamenodeMetrics } from '../endpoints/index.js';
import {
  CommandEncoder,
  CommandKind,
  NEWEST_VERSION,
  StateMachine,
  storagePolicyById,
  storagePolicyOf,
} from '../namespace/index.js';
import { type ExchangeableStore, LMDB_FILE, openLmdbStore, warmUp } from '../store/index.js';
import { blockManagerConfig, defaultStoragePolicy } from './config.js';
import type { NamenodeEnv } from './env.js';
import { openGroup, type RaftMember } from './group.js';
import type { NodeConfig } from './node-config.js';
import { rpcAddress } from './ports/addresses.js';
import { lockNameDirectory } from './storage/directory.js';
import { openStateDirectory } from './storage/state-directory.js';
import { lmdbEngine } from './storage/state-engine.js';
import { applierOf, settled } from './storage/storage.js';

/** The state that a namenode keeps, and its part in the group whose log changes that state. */
export interface NamenodeCore extends RaftMember {
  /** The directory that holds the journal and the store. */
  readonly directory: string;
  readonly blocks: BlockManager;
  readonly store: ExchangeableStore;
  readonly machine: StateMachine;
  readonly metrics: Metrics;
  readonly nodeMetrics: NamenodeMetrics;
}

/** Is notified of changes of the state. There are none before the replicator starts. */
export interface StateListener {
  /** A batch of the log was applied. */
  readonly applied: () => void;
  /** The whole state was replaced, which no events report. `done` may be called later. */
  readonly replaced: (done: () => void) => void;
}

/** Mode of the root of a new filesystem. */
const ROOT_MODE = 0o755;

/** Opens the store and the journal. It replays no entries and serves no calls yet. */
export async function openCore(
  config: Config,
  env: NamenodeEnv,
  nodeConfig: NodeConfig,
  bootstraps: boolean,
  listener: StateListener,
  lifecycle: Lifecycle,
): Promise<NamenodeCore> {
  const { random, disk } = env;
  const directory = await lockNameDirectory(config, env, lifecycle);
  const storeDirectory = await openStateDirectory(disk, directory, env);

  const unset = defaultStoragePolicy(config);
  const policyOf: PolicyOf = (owner) => {
    const inode = machine.tree.byId(owner);
    return storagePolicyById(inode === undefined ? 0 : storagePolicyOf(inode), unset);
  };
  const blocks = new BlockManager(blockManagerConfig(config), random.fork('blocks'), policyOf);
  const bytes = await warmUp(join(storeDirectory, LMDB_FILE));
  if (bytes > 0) env.log.info('read the store from the disk', { bytes });
  const store = await lifecycle.open(
    'store',
    () =>
      openLmdbStore(storeDirectory, {
        clock: env.clock,
        flushIntervalMs: config.get(options.flushIntervalMs),
        flushBytes: config.get(options.flushBytes),
      }),
    (opened) => settled((done) => opened.close(done)),
  );
  const machine = new StateMachine(store, blocks.events, {
    defectFound: (index, error) =>
      env.log.error('a log entry was refused because of a bug in this program', { index, error }),
  });
  const metrics = new Metrics();
  const nodeMetrics = new NamenodeMetrics(metrics);
  const applier = applierOf(machine, store, listener.applied);
  const base = {
    directory,
    engine: lmdbEngine(store, machine, listener.replaced, env.defer, env.log),
    applier,
    observer: nodeMetrics,
    bootstraps,
    bootstrap: () => bootstrapCommand(config, env),
    stateClusterId: () => machine.identity?.clusterId ?? '',
    versions: {
      known: NEWEST_VERSION,
      get valid() {
        return machine.state.version;
      },
    },
  };
  const deps = await openGroup(config, env, nodeConfig, base, lifecycle);
  return { ...deps, store, directory, blocks, machine, metrics, nodeMetrics };
}

/** The first entry of a new log: the identity of this filesystem, and its root directory. */
function bootstrapCommand(config: Config, env: NamenodeEnv): { clusterId: string; entry: Uint8Array } {
  const identity = makeIdentity(env.clock, env.random, rpcAddress(config).host);
  const header = { timeMs: env.clock.nowMs(), user: '', groups: [], superuser: true, callId: -1 };
  const entry = new CommandEncoder().encode(CommandKind.BOOTSTRAP, header, {
    ...identity,
    rootOwner: env.user,
    rootGroup: config.get(options.supergroup),
    rootMode: ROOT_MODE,
    version: NEWEST_VERSION,
  });
  return { clusterId: identity.clusterId, entry };
}
