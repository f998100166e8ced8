import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { assert } from '@rfs/base/assert';
import { nodeDisk } from '@rfs/base/disk';
import { FailureError, orThrow } from '@rfs/base/failure';
import type { Store } from '@rfs/base/store';
import { failure } from '@rfs/protocol/exceptions';
import { type BackupSummary, type ExportRequest, exportStores, NEEDS_PLACES } from '../../admin/index.js';
import { stateDirectory } from '../../consensus/state-transfer/index.js';
import { entryBatches, HOT, InodeKind, openStored, type StoredNamespace } from '../../namespace/index.js';
import { openLmdbStore } from '../../store/index.js';
import { localTarget } from '../storage/migration/ends.js';
import { settled } from '../storage/storage.js';
import { readBackup } from './file.js';
import { copyRows } from './restore.js';

/** Who has the file can read all of it. A backup does not have the settings, so files without a storage policy count as HOT. */
const READER = { rows: true, user: '', groups: [], superuser: true, defaultPolicy: HOT.id };

type Wanted = Record<'path' | 'table' | 'format', string> & Pick<ExportRequest, 'columns'>;

/** The namespace of a backup as tables, without a cluster. Its rows are unpacked in the directory for temporary files. */
export class BackupTables {
  /** Only this user may read it, and `close` removes it. */
  readonly directory: string;
  private readonly backup: BackupSummary;
  private readonly stores: Store[] = [];

  private constructor(backup: BackupSummary, directory: string) {
    this.backup = backup;
    this.directory = directory;
  }

  /** Throws StartRefused or NewerRelease. The caller must close it. */
  static async open(file: string): Promise<BackupTables> {
    const tables = new BackupTables(await readBackup(file), await mkdtemp(join(tmpdir(), 'rfs-backup-')));
    try {
      for (const number of tables.backup.nameservices.keys()) await tables.unpack(file, number);
      return tables;
    } catch (error) {
      await tables.close();
      throw error;
    }
  }

  /** A table, with the log position and the time of the backup. `table` and `format` must be known ones. Throws FailureError. */
  export(wanted: Wanted): { bytes: AsyncIterable<Uint8Array>; index: string; time: string } {
    const request = { ...wanted, ...READER } as ExportRequest;
    if (NEEDS_PLACES.has(request.table)) {
      const text = `The table ${wanted.table} needs the reports of datanodes, which a backup does not have. Use files or directories`;
      throw new FailureError(failure('IllegalArgumentException', text));
    }
    const { nameservices, timeMs, clusterId } = this.backup;
    const index = nameservices.map((state) => state.index).join('.');
    const bytes = orThrow(exportStores(this.stores, request, { index, timeMs, clusterId }));
    return { bytes, index, time: new Date(timeMs).toISOString() };
  }

  /** The namespace of a nameservice, by its position in the backup. */
  namespace(number: number): StoredNamespace {
    const namespace = openStored(this.stores[number] as Store);
    assert(namespace !== undefined, 'a backup has a nameservice without a file system');
    return namespace;
  }

  /** The files of all nameservices, in batches. */
  *files(): Generator<{ id: number; path: string; lengthBytes: number }[]> {
    for (const number of this.stores.keys()) {
      for (const batch of entryBatches(this.namespace(number).tree)) {
        yield batch.flatMap(({ path, inode }) =>
          inode.kind === InodeKind.FILE ? [{ id: inode.id, path, lengthBytes: inode.lengthBytes }] : [],
        );
      }
    }
  }

  async close(): Promise<void> {
    for (const store of this.stores) await settled((done) => store.close(done));
    await rm(this.directory, { recursive: true });
  }

  private async unpack(file: string, number: number): Promise<void> {
    const directory = join(this.directory, String(number));
    nodeDisk.makeDirectory(directory);
    const target = await localTarget(nodeDisk, directory);
    await copyRows(file, this.backup, number, target).finally(() => target.finish());
    this.stores.push(openLmdbStore(join(directory, stateDirectory(undefined))));
  }
}
