import { refusalError } from '@rfs/protocol/exceptions';
import { openReplicaContent } from './compress-dedup/data-file.js';
import { readFileRange } from './content/integrity.js';
import { openFilePair } from './disk/file-operations.js';
import type { BlockFile, FileSystem, ReplicaContent } from './disk/file-system.js';
import type { ReplicaPaths } from './disk/layout.js';
import { type ChecksumFormat, ChecksumType, decodeMetaHeader, META_HEADER_BYTES } from './disk/meta-header.js';

/** A meta file of this size is fetched together with its header, which saves a seek. Linux does that for a smaller one. */
const PREFETCHED_META_BYTES = { min: 16 * 1024, max: 320 * 1024 };

/** The files of one replica, open for reading. */
export interface ReplicaFiles {
  readonly data: ReplicaContent;
  /** Null when the replica has no checksums. */
  readonly meta: BlockFile | null;
  readonly format: ChecksumFormat;
}

/**
 * Opens both files. Rejects when one of them does not exist, or has a damaged header.
 * @param lengthBytes the length of the finalized replica; 0 for one that is known to be plain
 */
export async function openReplicaFiles(files: FileSystem, paths: ReplicaPaths, lengthBytes = 0): Promise<ReplicaFiles> {
  const [file, meta] = await openFilePair(files, paths.data, paths.meta, 'read');
  try {
    const data = await openReplicaContent(file, paths.data, lengthBytes);
    const format = decodeMetaHeader(await readHeader(meta));
    if (format === null) throw refusalError('IOException', `Corrupted meta file ${paths.meta}`, 'CORRUPT_META_FILE');
    if (format.type !== ChecksumType.NULL) return { data, meta, format };
    await meta.close();
    return { data, meta: null, format };
  } catch (error) {
    await file.close();
    await meta.close();
    throw error;
  }
}

async function readHeader(meta: BlockFile): Promise<Buffer> {
  const cached = Buffer.allocUnsafe(META_HEADER_BYTES);
  if (meta.readCached(cached, 0) === cached.length) return cached;
  const { openedBytes = 0 } = meta;
  if (openedBytes > PREFETCHED_META_BYTES.min && openedBytes <= PREFETCHED_META_BYTES.max)
    await meta.advise('prefetch', 0, openedBytes);
  return readFileRange(meta, cached.length, 0);
}

export async function closeReplicaFiles({ data, meta }: ReplicaFiles): Promise<void> {
  await Promise.all([data.close(), meta?.close()]);
}
