import { promisify } from 'node:util';
import { type Config, namenodeOptions as options, remoteStoreWarning } from '@rfs/base/config';
import { StartRefused } from '@rfs/base/failure';
import { fractionOfUsableMemory } from '@rfs/base/system';
import type { NamenodeEnv, OfflineCommandEnv } from '../environment/index.js';
import { nodeConfigOf } from '../environment/index.js';
import { MEMORY_RESIDENT_KEY_RANGES } from '../namespace/index.js';
import type { RemoteStoreDriver, RemoteStoreEngineSettings } from '../store/index.js';
import {
  DIGEST_RANGE_START_KEY,
  RemoteStore,
  type RemoteStoreConnection,
  STORE_DIGEST_KEY,
  startRemoteStoreHeartbeat,
  VerifiedStore,
  WorkerStoreConnection,
} from '../store/index.js';
import { RowPrefetchingLog } from './prefetching-log.js';
import { RemoteStoreApplier } from './remote-applier.js';
import type { NamenodeState, NamenodeStateDeps } from './state.js';
import { writeRemoteStoreMarker } from './state-directory.js';

/**
 * The number of undo rows. With a checkpoint every 300 ms, they cover 20 minutes, and under heavy load take up to 1 GB.
 */
const UNDO_ROWS = 4096;
/**
 * The size limit of a batch. A checkpoint consists of whole batches, and a checkpoint that takes longer than
 * `rfs.store.timeout` is never written.
 */
const MAX_BATCH_BYTES = 1 << 20;
const CHECKPOINT_MS = 300;
/** An idle namenode does not poll the store's head more often than this. */
const MIN_INTERVAL_MS = 20;

/** How long startup waits for an unresponsive store. */
const START_WAIT_MS = 120_000;
const START_RETRY_MS = 500;

export function remoteEngineSettings(config: Config): RemoteStoreEngineSettings {
  return {
    url: config.get(options.store),
    timeoutMs: config.get(options.storeTimeoutMs),
    nameservice: nodeConfigOf(config).additional?.name,
  };
}

/** Throws StartRefused in a build without remote stores. */
export function requireRemoteStoreDriver({ storeDriver }: OfflineCommandEnv): RemoteStoreDriver {
  if (storeDriver !== undefined) return storeDriver;
  throw new StartRefused(`${options.store.key} needs the feature "remote-store", which this build lacks`);
}

/** Opens the namespace at the newest checkpoint of the remote store. Throws StartRefused. */
export async function openRemoteState(deps: NamenodeStateDeps): Promise<NamenodeState> {
  const { config, env, listener, lifecycle } = deps;
  const { clock, defer, log, fatal } = env;
  const location = { ...remoteEngineSettings(config), thread: requireRemoteStoreDriver(env).thread };
  const warning = remoteStoreWarning(location.url);
  if (warning !== undefined) log.warn(warning);
  const connection = await lifecycle.open(
    'connection to the store',
    () => new WorkerStoreConnection(location, log, fatal),
    (opened) => opened.close(),
  );
  const cacheBytes = config.get(options.storeCacheBytes) ?? fractionOfUsableMemory(1 / 8, 0, 256 << 20);
  const limits = { cacheBytes, bufferBytes: config.get(options.storeBufferBytes) };
  await awaitStore(connection, env);
  const store = await lifecycle.open(
    'store',
    () =>
      new RemoteStore({
        connection,
        clock,
        defer,
        fatal,
        ...limits,
        resident: [[STORE_DIGEST_KEY, DIGEST_RANGE_START_KEY], ...MEMORY_RESIDENT_KEY_RANGES],
      }),
    (opened) => promisify(opened.close.bind(opened))(),
  );
  const verified = new VerifiedStore(store);
  const onExchange = () => verified.restartScrub();
  const machine = deps.openMachine(verified, MAX_BATCH_BYTES);
  const applier = new RemoteStoreApplier({
    store,
    machine,
    listener,
    onExchange,
    isAlone: deps.isAlone,
    clock,
    defer,
    log,
    fatal,
  });
  lifecycle.add('applier', () => applier.close());
  return {
    store: verified,
    machine,
    remote: store,
    location,
    replication: { applier, onReset: (index, done) => applier.skipTo(index, done) },
    checkpointIndex: () => Number.POSITIVE_INFINITY,
    isVerified: () => applier.isVerified,
    attach: ({ replicator, group }) => {
      writeRemoteStoreMarker(deps.directories.first);
      const intervalMs = Math.max(MIN_INTERVAL_MS, config.get(options.flushIntervalMs) ?? CHECKPOINT_MS);
      applier.start(replicator, () => group.roster.clusterId, { intervalMs, undoRows: UNDO_ROWS });
      const leaderHead = () => (replicator.leading ? store.checkpoints.newest.text : undefined);
      lifecycle.add('heartbeat in the store', startRemoteStoreHeartbeat(connection, clock, leaderHead));
      return new RowPrefetchingLog(replicator, machine, store);
    },
  };
}

/** Unlike the blocking reads that follow, this wait lets the process handle signals and log why it is waiting. */
async function awaitStore(connection: RemoteStoreConnection, { clock, log }: NamenodeEnv): Promise<void> {
  const endMs = clock.monotonicMs() + START_WAIT_MS;
  for (let logged = ''; ;) {
    const result = await new Promise((resolve) => connection.read({ keys: [], ranges: [] }, resolve));
    if (!(result instanceof Error)) return;
    if (clock.monotonicMs() >= endMs) {
      throw new StartRefused(`the remote store does not respond: ${result.message}. Start it, or check rfs.store`);
    }
    if (result.message !== logged) log.warn('waiting for the remote store', { reason: result.message });
    logged = result.message;
    await new Promise<void>((resolve) => clock.setTimer(START_RETRY_MS, resolve));
  }
}
