import { basename, join } from 'node:path';
import { namenodeOptions as options } from '@rfs/base/config';
import { NewerRelease, StartRefused } from '@rfs/base/failure';
import type { LogIndex, Term } from '@rfs/base/ids';
import { StoreCorruption } from '@rfs/base/store';
import { usableMemory } from '@rfs/base/system';
import type { IntegrityMonitor } from '../../consensus/integrity/index.js';
import { inspectJournal, journalHasEntry } from '../../consensus/journal/index.js';
import {
  hasOtherNamenodeIn,
  type LogApplier,
  readJournalRoster,
  type StartupJournalView,
} from '../../consensus/replicator/index.js';
import type { StateMachine } from '../../namespace/index.js';
import {
  createLmdbStore,
  LMDB_FILE,
  LmdbPageCorruption,
  openLmdbStore,
  type ReplaceableLmdbStore,
  warmUpPageCache,
} from '../../store/index.js';
import { Checkpointer } from './directories/checkpointer.js';
import { callbackToPromise } from './journal-trimmer.js';
import { RowPrefetchingLog } from './prefetching-log.js';
import { lmdbRaftSnapshotStore } from './raft-snapshot-store.js';
import type { NamenodeState, NamenodeStateDeps } from './state.js';
import { openStateDirectory } from './state-directory.js';
import { findClosedStoreDamage, quarantineDamagedFiles, startupStoreCheckBytes } from './store-check.js';

/**
 * The most data that may wait in memory for the store's writer. Beyond it the disk is too slow, and applying pauses
 * (backpressure).
 */
const MAX_BACKLOG_BYTES = 64 << 20;
/** A flush rewrites each changed page of the tree, so rare flushes save most writes to the disk. */
const FLUSH_INTERVAL_MS = 30_000;
/** The empty store with which a member runs until it has replaced a damaged one. It counts as a stale state. */
const PLACEHOLDER = 'state-placeholder';

/** The state machine in the form that the replicator uses. `onBatch` is called after each batch. */
function applierOf(machine: StateMachine, store: ReplaceableLmdbStore, onBatch: () => void): LogApplier {
  let unusable: StoreCorruption | undefined;
  return {
    get unusable() {
      return unusable;
    },
    get appliedTerm(): Term {
      return machine.appliedTerm as Term;
    },
    get appliedIndex(): LogIndex {
      return machine.appliedIndex as LogIndex;
    },
    get congested(): boolean {
      return store.backlogBytes > MAX_BACKLOG_BYTES;
    },
    get isDiskFull(): boolean {
      return store.isDiskFull;
    },
    opened: (_committed, journal) => {
      checkBelongsTo(journal, machine, store.directory);
      if (!hasOtherNamenodeIn(journal)) return;
      if (machine.appliedIndex < journal.firstIndex - 1)
        store.report(new StoreCorruption('it is older than the journal'));
      unusable = store.damage;
    },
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
function checkBelongsTo(journal: StartupJournalView, machine: StateMachine, directory: string): void {
  const { appliedIndex: index, appliedTerm: term, groupId } = machine;
  const hasGap = index < journal.firstIndex - 1 || index > journal.lastIndex || journal.loss !== undefined;
  const ours = readJournalRoster(journal)?.clusterId;
  if (index === 0 || ((hasGap || journalHasEntry(journal, { index, term })) && (!ours || ours === groupId))) return;
  throw new StartRefused(
    `the store in ${directory} (cluster ${groupId}, log entry ${index} of term ${term}) does not belong to the journal beside it. ` +
      'Empty the name directory if other members of the group are running. Otherwise use a backup: rfs restore',
  );
}

/** Starts to read the store into the page cache. Startup does not wait for it, because a large store takes minutes. */
function beginWarmUp(path: string, { env, lifecycle }: NamenodeStateDeps): void {
  const stop = new AbortController();
  const ended = warmUpPageCache(path, stop.signal).then(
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

async function openStore(directory: string, { config, env, openMachine, lifecycle }: NamenodeStateDeps) {
  const store = openLmdbStore(directory, {
    clock: env.clock,
    flushIntervalMs: config.get(options.flushIntervalMs) ?? FLUSH_INTERVAL_MS,
    flushBytes: config.get(options.flushBytes),
  });
  const close = () => callbackToPromise((done) => store.close(done));
  try {
    const machine = openMachine(store);
    lifecycle.add('store', close);
    return { store, machine };
  } catch (error) {
    await close();
    if (error instanceof NewerRelease) error.message = `${directory}: ${error.message}`;
    throw error;
  }
}

/**
 * Opens the store after a check. A member that another namenode can repair does not touch a damaged store. A sole
 * namenode rebuilds it if the journal has all entries. Otherwise it uses what is intact, or throws StartRefused.
 */
async function openChecked(directory: string, deps: NamenodeStateDeps): ReturnType<typeof openStore> {
  const { env, directories, history } = deps;
  const remedy = (): 'fetch' | 'replay' | undefined => {
    const journal = inspectJournal(directories.disk, directories.journal);
    if (journal === undefined) return undefined;
    if (hasOtherNamenodeIn(journal)) return 'fetch';
    return journal.log.firstIndex === 1 && journal.log.lastIndex > 0 && journal.loss === undefined
      ? 'replay'
      : undefined;
  };
  const maxBytes = startupStoreCheckBytes(history.current);
  const isThorough = maxBytes === Number.POSITIVE_INFINITY;
  if (isThorough) env.log.info('verifying the whole store after damage or repeated crashes', { directory });
  try {
    const damage = await findClosedStoreDamage(env, directory, maxBytes);
    if (damage instanceof LmdbPageCorruption || (damage !== undefined && remedy() !== undefined)) throw damage;
    if (isThorough) history.update({ unexplainedCrashes: 0 });
    const opened = await openStore(directory, deps);
    opened.store.report(damage);
    return opened;
  } catch (error) {
    if (!(error instanceof StoreCorruption)) throw error;
    const chosen = remedy();
    if (chosen === undefined) throw new StartRefused(`${directory}: ${error.message}`);
    if (chosen === 'replay') {
      env.log.error('the store is damaged, and is rebuilt from the journal', { finding: error.finding });
      await quarantineDamagedFiles(env, directories.first, [basename(directory)]);
      await createLmdbStore(env.disk, directory);
      return openStore(directory, deps);
    }
    const opened = await openStore(join(directories.first, PLACEHOLDER), deps);
    opened.store.report(error);
    return opened;
  }
}

/** Opens the namespace in LMDB, in the node's own directory. */
export async function openLocalState(deps: NamenodeStateDeps): Promise<NamenodeState> {
  const { config, env, listener, directories } = deps;
  let storeDirectory = await openStateDirectory(env.disk, directories.first, env);
  beginWarmUp(join(storeDirectory, LMDB_FILE), deps);
  const { store, machine } = await openChecked(storeDirectory, deps);
  let integrity: IntegrityMonitor;
  const replaced = (done: () => void): void => {
    const old = basename(storeDirectory);
    storeDirectory = store.directory;
    listener.replaced(() => {
      if (!integrity.needsRepair) return done();
      void quarantineDamagedFiles(env, directories.first, [old])
        .catch((error) => env.log.warn('the damaged store could not be kept', { error }))
        .then(done);
    });
  };
  const dueAfter = {
    entries: config.get(options.checkpointEntries),
    bytes: config.get(options.maximumJournalBytes) / 4,
  };
  const checkpointer = new Checkpointer({ directories, store, dueAfter, isTrusted: () => integrity.isTrusted, ...env });
  deps.lifecycle.add('checkpoints', () => checkpointer.close());
  return {
    store,
    machine,
    get location() {
      return store.directory;
    },
    reusableBytes: () => store.space.reusableBytes,
    replication: {
      applier: applierOf(machine, store, listener.applied),
      engine: lmdbRaftSnapshotStore(store, directories, machine, replaced, env),
    },
    checkpointIndex: () => checkpointer.checkpointIndex,
    sizes: () => ({ storeBytes: store.space.usedBytes, memoryBytes: usableMemory() }),
    attach: (member) => {
      integrity = member.integrity;
      checkpointer.start(member.replicator);
      return new RowPrefetchingLog(member.replicator, machine);
    },
  };
}
