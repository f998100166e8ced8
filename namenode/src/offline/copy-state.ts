import { promisify } from 'node:util';
import { type Config, namenodeOptions as options, parseStoreUrl, redactUrlPassword } from '@rfs/base/config';
import { StartRefused } from '@rfs/base/failure';
import { Lifecycle } from '@rfs/base/lifecycle';
import type { Store } from '@rfs/base/store';
import { Journal, journalHasEntry } from '../consensus/journal/index.js';
import { readJournalRoster } from '../consensus/replicator/index.js';
import type { OfflineCommandEnv } from '../environment/index.js';
import {
  type NameDirectories,
  openExistingNameDirectories,
  openStateDirectory,
  remoteEngineSettings,
  requireRemoteStoreDriver,
} from '../storage/index.js';
import { addToStoreDigest, openLmdbStore, type Row, rowChecksum, storeDigestMismatchError } from '../store/index.js';
import {
  iterateRowPages,
  localStoreCopySource,
  localStoreCopyTarget,
  type RowPageReader,
  remoteStoreCopySource,
  remoteStoreCopyTarget,
  type StoreCopySource,
  type StoreCopyTarget,
  type StoreLogPosition,
} from './copy-sources-and-targets.js';

/** The value that selects LMDB in the name directory, used in place of a store URL. */
export const LOCAL_STORE_KEYWORD = 'local';

/** Called after each page with the number of rows copied, and later with the number read back. */
export type StoreMigrationProgress = (phase: 'copied' | 'checked', rows: number) => void;

export interface StoreMigrationResult {
  /** The last log entry of the state. */
  readonly index: number;
  readonly rows: number;
  readonly hash: number;
}

/**
 * Copies the namespace from the store of this configuration into another. The namenode must not be running. The old store
 * is not changed, and after any failure this can be run again. Throws StartRefused, or the error of a store.
 * @param to a URL, or {@link LOCAL_STORE_KEYWORD}
 */
export async function migrateStore(
  config: Config,
  env: OfflineCommandEnv,
  to: string,
  progress: StoreMigrationProgress,
): Promise<StoreMigrationResult> {
  const from = config.get(options.store) || LOCAL_STORE_KEYWORD;
  if (to !== LOCAL_STORE_KEYWORD && parseStoreUrl(to) === undefined) {
    throw new StartRefused(
      `"${redactUrlPassword(to)}" is neither ${LOCAL_STORE_KEYWORD} nor ${options.store.type.expects}`,
    );
  }
  if (from === to) {
    throw new StartRefused(`${options.store.key} must name the old store, and --migrate-store the new one`);
  }
  const lifecycle = new Lifecycle(env.clock, env.log, config.get(options.closeTimeoutMs));
  try {
    const directories = await openExistingNameDirectories(config, env, lifecycle);
    const { source } = await openSourceStore(config, env, directories, lifecycle);
    if (source.position.index === 0) throw new StartRefused(`the old store (${redactUrlPassword(from)}) is empty`);
    const target =
      to === LOCAL_STORE_KEYWORD
        ? await localStoreCopyTarget(env.disk, directories.first)
        : await remoteStoreCopyTarget(await connectToStore(config, env, to, lifecycle));
    return await copyAndVerifyStore(source, target, progress);
  } finally {
    await lifecycle.close();
  }
}

/** The store of a stopped namenode, checked against its journal. `local` is undefined for a remote one. Throws StartRefused. */
export async function openSourceStore(
  config: Config,
  env: OfflineCommandEnv,
  directories: NameDirectories,
  lifecycle: Lifecycle,
): Promise<{ readonly source: StoreCopySource; readonly local: Store | undefined }> {
  const url = config.get(options.store);
  const openLocal = (path: string) =>
    lifecycle.open(
      'store',
      () => openLmdbStore(path),
      (store) => promisify(store.close.bind(store))(),
    );
  const local = url === '' ? await openLocal(await openStateDirectory(env.disk, directories.first, env)) : undefined;
  const source = local
    ? localStoreCopySource(local)
    : await remoteStoreCopySource(await connectToStore(config, env, url, lifecycle));
  await withJournal(env, directories.journal, async (journal) =>
    checkJournal(journal, directories.journal, source.position),
  );
  return { source, local };
}

/** Opens the engine of a remote store, which `lifecycle` closes. */
export function connectToStore(config: Config, env: OfflineCommandEnv, url: string, lifecycle: Lifecycle) {
  return lifecycle.open(
    'connection to a store',
    () => requireRemoteStoreDriver(env).open({ ...remoteEngineSettings(config), url }, env.log),
    (engine) => engine.close(),
  );
}

/** Opens the journal of a stopped namenode while `read` runs. */
export async function withJournal<T>(
  { disk, clock, random }: OfflineCommandEnv,
  directory: string,
  read: (journal: Journal) => Promise<T>,
): Promise<T> {
  const ignore = () => undefined;
  const observer = { durable: ignore, full: ignore, failed: ignore, wrote: ignore };
  const journal = Journal.open({ disk, directory, clock, random: random.fork('migration'), observer });
  return read(journal).finally(() => new Promise<void>((closed) => journal.close(() => closed())));
}

/** Copies all rows, reads them back, and finishes the target only if the hashes are equal. */
export async function copyAndVerifyStore(
  source: StoreCopySource,
  target: StoreCopyTarget,
  progress: StoreMigrationProgress,
): Promise<StoreMigrationResult> {
  const scan = async (
    phase: 'copied' | 'checked',
    page: RowPageReader,
    take?: (rows: readonly Row[]) => Promise<void>,
  ) => {
    let hash = 0;
    let rows = 0;
    for await (const some of iterateRowPages(page)) {
      for (const { key, value } of some) hash = addToStoreDigest(hash, rowChecksum(key, value));
      await take?.(some);
      rows += some.length;
      progress(phase, rows);
    }
    return { rows, hash };
  };
  const copied = await scan('copied', source.page, (rows) =>
    target.write((put) => {
      for (const { key, value } of rows) put(key, value);
    }),
  );
  if (copied.hash !== source.digest) throw new StartRefused(storeDigestMismatchError().message);
  const checked = await scan('checked', target.page);
  if (checked.hash !== copied.hash) {
    throw new Error(
      `the rows read from the new store differ from those written (${checked.rows} of ${copied.rows}). Do not use the new store`,
    );
  }
  await target.finish(source.position);
  return { index: source.position.index, ...copied };
}

/** The journal must continue from the state. Otherwise the old store is stale or belongs to another cluster. */
function checkJournal(journal: Journal, directory: string, state: StoreLogPosition): void {
  const { firstIndex, lastIndex } = journal;
  const clusterId = readJournalRoster(journal)?.clusterId;
  if (state.index === 0 ? firstIndex <= 1 : journalHasEntry(journal, state) && clusterId === state.clusterId) return;
  if (journal.damage !== undefined && state.index < firstIndex - 1) throw journal.damage.cause;
  throw new StartRefused(
    `the old store holds cluster ${state.clusterId} up to log entry ${state.index}, which is not in the journal in ${directory} ` +
      `(cluster ${clusterId ?? 'none'}, entries ${firstIndex} to ${lastIndex}). Check ${options.store.key}, and run this ` +
      'on the namenode that was the leader last',
  );
}
