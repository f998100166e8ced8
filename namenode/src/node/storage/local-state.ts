import { join } from 'node:path';
import { namenodeOptions as options } from '@rfs/base/config';
import { StartRefused } from '@rfs/base/failure';
import type { LogIndex } from '@rfs/base/ids';
import { hasEntry } from '../../consensus/journal/index.js';
import { type Applier, type OpenedJournal, rosterIn } from '../../consensus/replicator/index.js';
import type { StateMachine } from '../../namespace/index.js';
import { type ExchangeableStore, LMDB_FILE, openLmdbStore, warmUp } from '../../store/index.js';
import { Checkpointer } from './directories/checkpointer.js';
import type { NamenodeState, StateDeps } from './state.js';
import { openStateDirectory } from './state-directory.js';
import { lmdbEngine } from './state-engine.js';
import { settled } from './storage.js';

/**
 * The most data that may wait in memory for the store's writer. Beyond it the disk is too slow, and applying pauses
 * (backpressure).
 */
const MAX_BACKLOG_BYTES = 64 << 20;

/** The state machine in the form that the replicator uses. `onBatch` is called after each batch. */
function applierOf(machine: StateMachine, store: ExchangeableStore, onBatch: () => void): Applier {
  return {
    get appliedIndex(): LogIndex {
      return machine.appliedIndex as LogIndex;
    },
    get congested(): boolean {
      return store.backlogBytes > MAX_BACKLOG_BYTES;
    },
    get isDiskFull(): boolean {
      return store.isDiskFull;
    },
    opened: (_committed, journal) => checkBelongsTo(journal, machine, store.directory),
    applyBatch: (entries, results) => {
      machine.applyBatch(entries, results);
      onBatch();
    },
  };
}

/**
 * Throws StartRefused for a store of another cluster or log. A gap between the store and the journal is detected by the
 * replicator.
 */
function checkBelongsTo(journal: OpenedJournal, machine: StateMachine, directory: string): void {
  const { appliedIndex: index, appliedTerm: term, groupId } = machine;
  if (index === 0 || index < journal.firstIndex - 1 || index > journal.lastIndex) return;
  const ours = rosterIn(journal)?.clusterId;
  if (hasEntry(journal, { index, term }) && (!ours || ours === groupId)) return;
  throw new StartRefused(
    `the store in ${directory} (cluster ${groupId}, log entry ${index} of term ${term}) does not belong to the journal beside it. ` +
      'Empty the name directory if other members of the group are running. Otherwise use a backup: rfs restore',
  );
}

/** Starts to read the store into the page cache. Startup does not wait for it, because a large store takes minutes. */
function beginWarmUp(path: string, { env, lifecycle }: StateDeps): void {
  const stop = new AbortController();
  const ended = warmUp(path, stop.signal).then(
    (bytes) => {
      if (bytes > 0) env.log.info('read the store from the disk', { bytes });
    },
    (error: unknown) => env.log.warn('the store could not be read ahead', { path, error }),
  );
  lifecycle.add('warm-up of the store', () => {
    stop.abort();
    return ended;
  });
}

/** Opens the namespace in LMDB, in the node's own directory. */
export async function openLocalState(deps: StateDeps): Promise<NamenodeState> {
  const { config, env, listener, directories } = deps;
  const storeDirectory = await openStateDirectory(env.disk, directories.first, env);
  beginWarmUp(join(storeDirectory, LMDB_FILE), deps);
  const store = await deps.lifecycle.open(
    'store',
    () =>
      openLmdbStore(storeDirectory, {
        clock: env.clock,
        flushIntervalMs: config.get(options.flushIntervalMs),
        flushBytes: config.get(options.flushBytes),
      }),
    (opened) => settled((done) => opened.close(done)),
  );
  const machine = deps.openMachine(store);
  const dueAfter = {
    entries: config.get(options.checkpointEntries),
    bytes: config.get(options.maximumJournalBytes) / 4,
  };
  const checkpointer = new Checkpointer({ directories, store, dueAfter, clock: env.clock, log: env.log });
  deps.lifecycle.add('checkpoints', () => checkpointer.close());
  return {
    store,
    machine,
    get location() {
      return store.directory;
    },
    reusableBytes: () => store.reusableBytes,
    replication: {
      applier: applierOf(machine, store, listener.applied),
      engine: lmdbEngine(store, directories, machine, listener.replaced, env.defer, env.log),
    },
    checkpointIndex: () => checkpointer.checkpointIndex,
    attach: ({ replicator }) => {
      checkpointer.start(replicator);
      return replicator;
    },
  };
}
