/**
 * The durability of a replica never decreases. Only a new replica for which no sync is requested is not durable.
 * Every other change of a replica is synced before the datanode acknowledges or reports it, because the namenode makes the
 * new generation stamp or length durable, and then rejects the former state (docs/contributing/power-loss.md).
 */
import { withOpenFile } from '../compress-dedup/data-file.js';
import { syncOpenFile } from '../content/integrity.js';
import type { FileSystem } from '../disk/file-system.js';
import type { ReplicaPaths } from '../disk/layout.js';

/** fdatasync of the file at `path`. */
export function syncFile(files: FileSystem, path: string, client?: string): Promise<void> {
  return withOpenFile(files, path, 'update', (file) => syncOpenFile(file, client));
}

/** Syncs the data of a replica, and then its checksums. Their directory entries are not synced. */
export async function syncReplica(files: FileSystem, { data, meta }: ReplicaPaths, client?: string): Promise<void> {
  await syncFile(files, data, client);
  await syncFile(files, meta, client);
}
