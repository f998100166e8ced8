import { posix } from 'node:path';
import { FailureError } from '@rfs/base/failure';
import type { DfsClient, FileStatus } from '@rfs/client/dfs';
import { type FlightRefusal, unsupportedRequestRefusal } from '../errors.js';

// Table formats such as Delta and Iceberg list their live files in metadata, and keep files with deleted or uncommitted
// rows. Reading all files would return wrong rows, so such tables are refused.

/** The table formats that are recognized by the name of one entry in the table's directory. */
const BY_NAME: ReadonlyMap<string, string> = new Map([
  ['_delta_log', 'Delta Lake'],
  ['.hoodie', 'Apache Hudi'],
  ['_spark_metadata', "Spark's streaming file sink"],
]);
const ICEBERG_METADATA = /\/metadata\/[^/]+\.metadata\.json(\.gz)?$/;
const PAIMON_SNAPSHOT = /\/snapshot\/snapshot-\d+$/;
const HIVE_TRANSACTION = /\/(base_\d{7,}|(delete_)?delta_\d{7,}_\d{7,})(_v?\d+)*$/;
/** The directories in which Iceberg and Paimon keep their metadata files. */
const METADATA_DIRECTORIES = ['metadata', 'snapshot'];
/** The maximum number of entries checked in a possible metadata directory, which may be a large unrelated directory. */
const MAX_METADATA_ENTRIES = 10_000;

/** Throws UNIMPLEMENTED if this file or directory belongs to the metadata of a table format. */
export function rejectTableFormatMetadata({ path }: FileStatus): void {
  const format = BY_NAME.get(posix.basename(path));
  if (format !== undefined) throw refusal(posix.dirname(path), format);
  if (HIVE_TRANSACTION.test(path)) throw refusal(posix.dirname(path), 'Hive ACID');
  if (ICEBERG_METADATA.test(path)) throw refusal(posix.join(path, '../..'), 'Apache Iceberg');
  if (PAIMON_SNAPSHOT.test(path)) throw refusal(posix.join(path, '../..'), 'Apache Paimon');
}

/**
 * Throws UNIMPLEMENTED if the directory is inside a table of an unsupported table format, for example as a partition.
 */
export async function rejectInsideUnsupportedTable(
  files: Pick<DfsClient, 'getFileInfo' | 'list'>,
  directory: string,
): Promise<void> {
  // In `/.snapshot` and `/.reserved`, HDFS refuses other names than its own.
  for (let at = directory; at !== '/' && !at.startsWith('/.reserved/.inodes');) {
    at = posix.dirname(at);
    if (at === '/.reserved' || at.endsWith('/.snapshot')) continue;
    const names = [...BY_NAME.keys(), ...METADATA_DIRECTORIES];
    for (const entry of await Promise.all(names.map((name) => files.getFileInfo(posix.join(at, name))))) {
      if (entry?.kind !== 'directory') continue;
      rejectTableFormatMetadata(entry);
      await checkMetadata(files, entry.path);
    }
  }
}

async function checkMetadata(files: Pick<DfsClient, 'list'>, directory: string): Promise<void> {
  let count = 0;
  try {
    for await (const entry of files.list(directory)) {
      rejectTableFormatMetadata(entry);
      if (++count === MAX_METADATA_ENTRIES) return;
    }
  } catch (error) {
    // A private `/metadata` of another user must not make all tables unreadable. A user who may read a table may also
    // read its metadata.
    if (!(error instanceof FailureError && error.failure.code === 'AccessControlException')) throw error;
  }
}

function refusal(table: string, format: string): FlightRefusal {
  return unsupportedRequestRefusal(
    `${table} is a table of ${format}. Flight does not read its metadata, and its files may contain deleted rows. Read it with an engine that knows this format`,
  );
}
