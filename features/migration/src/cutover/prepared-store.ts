import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { type Config, namenodeOptions as options } from '@rfs/base/config';
import { directoryLockHolder, lockDirectory, makeDurableDirectory, removeMatchingFiles } from '@rfs/base/disk';
import { isFailure, StartRefused } from '@rfs/base/failure';
import type { Lifecycle } from '@rfs/base/lifecycle';
import type { Store } from '@rfs/base/store';
import type { OfflineCommandEnv } from '@rfs/namenode/environment';
import { openReadOnlyNamespace, readLastAppliedPosition } from '@rfs/namenode/namespace';
import { createLmdbStore, openLmdbStore, removeLmdbStore } from '@rfs/namenode/store';
import { authToLocalFrom } from '@rfs/protocol/kerberos';
import { ImageReader } from '../apache/image/index.js';
import {
  type ApacheEnv,
  type ApacheStorage,
  editsAfter,
  hasRollbackImage,
  newestImage,
} from '../apache/storage/index.js';
import { type ImportSettings, ImportTransactionBatcher, importImage, replayEdits } from '../import/index.js';
import { EditLogRewriteDetector } from './edit-log-rewrite.js';

/** The directories of the stores, in the first name directory. While an image is imported, they have the suffix `.new`. */
const PREPARED = 'prepared-store';
const DRY_RUN = 'dry-run-store';

type Observers = Pick<ImportSettings, 'report' | 'dryRun'>;

/** What a catch-up has done. */
export interface CatchUpResult {
  /** The imported image; undefined if the store was already prepared. */
  readonly image: string | undefined;
  readonly edits: number;
  /** The last transaction that the store has. */
  readonly txid: number;
}

/**
 * A store that tails the edits of Apache's namenode before the cutover, and belongs to no Raft group yet. Its work can
 * be interrupted at any time.
 */
export class PreparedStore {
  readonly path: string;
  private readonly storage: ApacheStorage;
  private readonly env: OfflineCommandEnv & ApacheEnv;
  private readonly settings: ImportSettings;
  private readonly history: EditLogRewriteDetector;

  /** Locks the store against other processes. A dry run has a store of its own. */
  static async open(
    storage: ApacheStorage,
    env: OfflineCommandEnv & ApacheEnv,
    lifecycle: Lifecycle,
    observers: Observers,
  ): Promise<PreparedStore> {
    const prepared = new PreparedStore(storage, env, observers);
    makeDurableDirectory(env.disk, dirname(prepared.path));
    await lifecycle.open(
      'lock of the prepared store',
      () => lockDirectory(`${prepared.path}.lock`),
      (lock) => lock.release(),
    );
    return prepared;
  }

  private constructor(storage: ApacheStorage, env: OfflineCommandEnv & ApacheEnv, observers: Observers) {
    this.path = join(storage.imageDirectories[0] as string, observers.dryRun ? DRY_RUN : PREPARED);
    this.storage = storage;
    this.env = env;
    this.history = new EditLogRewriteDetector(`${this.path}.last-op`, storage, env);
    this.settings = { ...settingsOf(storage.config), ...observers };
  }

  /**
   * Applies Apache's committed edits. It first imports the newest image if no store matches Apache's history, or if the
   * new edits are unusable and that image is newer. Throws StartRefused.
   */
  async catchUp(): Promise<CatchUpResult> {
    if ((await this.isOfThisFilesystem()) && (await this.history.isUnchanged())) {
      try {
        return await this.replay('committed');
      } catch (error) {
        const txid = await this.use((store) => readLastAppliedPosition(store).index);
        if (!(error instanceof StartRefused) || txid >= (this.storage.images[0]?.txid ?? 0)) throw error;
        this.env.log.warn('the prepared store cannot catch up, so a newer image is imported', {
          reason: error.message,
        });
      }
    }
    const image = await this.importNewestImage();
    return { ...(await this.replay('committed')), image };
  }

  /** Applies the edits after the store's last transaction; see `editsAfter`. */
  replay(extent: 'committed' | 'final'): Promise<CatchUpResult> {
    return this.use(async (store) => {
      const before = readLastAppliedPosition(store).index;
      const ops = editsAfter(this.storage, before, extent, this.env);
      await replayEdits(
        extent === 'final' ? this.history.tentatively(ops) : this.history.following(ops),
        new ImportTransactionBatcher(store),
        this.settings,
      );
      const txid = readLastAppliedPosition(store).index;
      return { image: undefined, edits: txid - before, txid };
    });
  }

  /** Opens the store for `work`. All that it has written is durable afterwards. */
  async use<T>(work: (store: Store) => T | Promise<T>, path = this.path): Promise<T> {
    const store = openLmdbStore(path);
    try {
      return await work(store);
    } finally {
      await promisify(store.close.bind(store))();
    }
  }

  /** Apache may have been formatted or upgraded since the last time. */
  private async isOfThisFilesystem(): Promise<boolean> {
    if (!this.env.disk.exists(this.path)) return false;
    const identity = await this.use((store) => openReadOnlyNamespace(store)?.identity);
    const keys = ['clusterId', 'namespaceId', 'blockPoolId', 'cTime'] as const;
    return keys.every((key) => identity?.[key] === this.storage.version[key]);
  }

  /** Replaces the store by one with only the newest image, and returns the path of that. Throws StartRefused. */
  async importNewestImage(): Promise<string> {
    const { disk } = this.env;
    const unfinished = `${this.path}.new`;
    this.discard();
    const { path, txid } = await newestImage(this.storage);
    const image = await ImageReader.open(path, dirname(this.path));
    try {
      if (image.header.transactionId !== txid)
        throw new StartRefused(
          `${path} contains the transactions up to ${image.header.transactionId}, but its name says ${txid}. Rename it accordingly`,
        );
      const origin = { ...this.storage.version, hasRollbackImage: await hasRollbackImage(this.storage) };
      await createLmdbStore(disk, unfinished);
      await this.use(
        (store) => importImage(image, origin, new ImportTransactionBatcher(store), this.settings),
        unfinished,
      );
    } catch (error) {
      removeLmdbStore(unfinished);
      throw error;
    } finally {
      image.close();
    }
    disk.rename(unfinished, this.path);
    disk.syncDirectorySync(dirname(this.path));
    return path;
  }

  /** Removes the store and its lock file. This object must not be used again. */
  remove(): void {
    this.discard();
    this.env.disk.removeSync(`${this.path}.lock`);
  }

  /** Removes the store. It is renamed first, so that a crash cannot leave a part of it. */
  discard(): void {
    const unfinished = `${this.path}.new`;
    removeLmdbStore(unfinished);
    if (this.env.disk.exists(this.path)) this.env.disk.rename(this.path, unfinished);
    removeLmdbStore(unfinished);
    this.history.forget(this.env.disk);
  }
}

/** Removes what an interrupted `rfs adopt --check` has left. A running check removes its own store. */
export async function removeDryRunLeftovers({ imageDirectories }: ApacheStorage): Promise<void> {
  const directory = imageDirectories[0] as string;
  if ((await directoryLockHolder(join(directory, `${DRY_RUN}.lock`))) === undefined)
    await removeMatchingFiles(directory, new RegExp(`^${DRY_RUN}`));
}

function settingsOf(config: Config): Omit<ImportSettings, 'report'> {
  const toLocal = authToLocalFrom(config);
  const shortName = (principal: string): string => {
    const name = toLocal(principal);
    return isFailure(name) ? '' : name;
  };
  // Apache's default applies to Apache's snapshots.
  const isSet = config.sourceOf(options.captureOpenFiles) !== 'default';
  return { capturesOpenFiles: isSet && config.get(options.captureOpenFiles), shortName };
}
