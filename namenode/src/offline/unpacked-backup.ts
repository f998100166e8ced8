import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { assert } from '@rfs/base/assert';
import { nodeDisk } from '@rfs/base/disk';
import type { Store } from '@rfs/base/store';
import { currentStateDirectory } from '../consensus/state-transfer/index.js';
import type { BackupSummary } from '../federation/index.js';
import { InodeKind, namespaceEntryBatches, openReadOnlyNamespace, type ReadOnlyNamespace } from '../namespace/index.js';
import { openLmdbStore } from '../store/index.js';
import { copyRowsFromBackup, readBackup } from './backup-file.js';
import { localStoreCopyTarget } from './copy-sources-and-targets.js';

/** The namespace of a backup, without a cluster. Its rows are unpacked in the directory for temporary files. */
export class UnpackedBackup {
  /** The temporary directory. Only this process's user may read it, and `close` removes it. */
  readonly directory: string;
  readonly backup: BackupSummary;
  /** One for each nameservice. */
  readonly stores: Store[] = [];

  private constructor(backup: BackupSummary, directory: string) {
    this.backup = backup;
    this.directory = directory;
  }

  /** Unpacks a backup. The caller must close the result. Throws StartRefused or NewerRelease. */
  static async open(file: string): Promise<UnpackedBackup> {
    const tables = new UnpackedBackup(await readBackup(file), await mkdtemp(join(tmpdir(), 'rfs-backup-')));
    try {
      for (const number of tables.backup.nameservices.keys()) await tables.unpack(file, number);
      return tables;
    } catch (error) {
      await tables.close();
      throw error;
    }
  }

  /** The namespace of a nameservice, by its position in the backup. */
  namespace(number: number): ReadOnlyNamespace {
    const namespace = openReadOnlyNamespace(this.stores[number] as Store);
    assert(namespace !== undefined, 'a backup has a nameservice without a file system');
    return namespace;
  }

  /** The files of all nameservices, in batches. */
  *files(): Generator<{ id: number; path: string; lengthBytes: number }[]> {
    for (const number of this.stores.keys()) {
      for (const batch of namespaceEntryBatches(this.namespace(number).tree)) {
        yield batch.flatMap(({ path, inode }) =>
          inode.kind === InodeKind.FILE ? [{ id: inode.id, path, lengthBytes: inode.lengthBytes }] : [],
        );
      }
    }
  }

  async close(): Promise<void> {
    for (const store of this.stores) await promisify(store.close.bind(store))();
    await rm(this.directory, { recursive: true });
  }

  private async unpack(file: string, number: number): Promise<void> {
    const directory = join(this.directory, String(number));
    nodeDisk.makeDirectory(directory);
    const target = await localStoreCopyTarget(nodeDisk, directory);
    await copyRowsFromBackup(file, this.backup, number, target).finally(() => target.finish());
    this.stores.push(openLmdbStore(join(directory, currentStateDirectory(undefined))));
  }
}
