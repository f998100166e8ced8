import { contentOf } from './compress-dedup/data-file.js';
import { readBytes } from './content/integrity.js';
import type { BlockFile, ContentFile, FileSystem } from './disk/files.js';
import type { ReplicaPaths } from './disk/layout.js';
import { type ChecksumFormat, ChecksumType, decodeMetaHeader, META_HEADER_BYTES } from './disk/meta-header.js';
import { openBoth } from './disk/steps.js';
import { refusal } from './refusal.js';

/** The files of one replica, open for reading. */
export interface ReplicaFiles {
  readonly data: ContentFile;
  /** Null when the replica has no checksums. */
  readonly meta: BlockFile | null;
  readonly format: ChecksumFormat;
}

/**
 * Opens both files. Rejects when one of them does not exist, or has a damaged header.
 * @param lengthBytes the length of the finalized replica; 0 for one that is known to be plain
 */
export async function openFiles(files: FileSystem, paths: ReplicaPaths, lengthBytes = 0): Promise<ReplicaFiles> {
  const [file, meta] = await openBoth(files, paths.data, paths.meta, 'read');
  try {
    const data = await contentOf(file, paths.data, lengthBytes);
    const cached = Buffer.allocUnsafe(META_HEADER_BYTES);
    const header = meta.readCached(cached, 0) === cached.length ? cached : await readBytes(meta, cached.length, 0);
    const format = decodeMetaHeader(header);
    if (format === null) throw refusal('IOException', `Corrupted meta file ${paths.meta}`, 'CORRUPT_META_FILE');
    if (format.type !== ChecksumType.NULL) return { data, meta, format };
    await meta.close();
    return { data, meta: null, format };
  } catch (error) {
    await file.close();
    await meta.close();
    throw error;
  }
}

export async function closeFiles({ data, meta }: ReplicaFiles): Promise<void> {
  await Promise.all([data.close(), meta?.close()]);
}
