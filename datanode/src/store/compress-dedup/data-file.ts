/** The data file of a finalized replica is plain or compressed. Only this module distinguishes the two. */
import { catchFileNotFound } from '@rfs/base/disk';
import { refusalError } from '@rfs/protocol/exceptions';
import { readFileRange, writeFileRange } from '../content/integrity.js';
import type { BlockFile, FileSystem, ReplicaContent } from '../disk/file-system.js';
import type { ReplicaPaths } from '../disk/layout.js';
import { decodeMetaHeader, META_HEADER_BYTES, metaFileLength } from '../disk/meta-header.js';
import {
  COMPRESSION_FRAME_BYTES,
  CompressedFile,
  CorruptCompressedFileError,
  MIN_COMPRESSED_FILE_BYTES,
  mayBeCompressedFileSize,
  type ReplicaContentReader,
  readCompressedHeader,
} from './compressed-file.js';

/** The amount that is decompressed in one event-loop iteration. It takes about 0.3 ms. */
export const DECOMPRESSION_SLICE_BYTES: number = 256 * 1024;

/** The maximum compression ratio of LZ4. A header with a greater length is user data that resembles a header. */
const MAX_EXPANSION = 255;

/** How the data of a finalized replica is stored on disk. */
export interface DataFileInfo {
  /** See {@link FileSystem.fileId}. */
  readonly id: string;
  readonly links: number;
  /** The length of the content. */
  readonly lengthBytes: number;
  /** Less than the length exactly when the file is compressed. */
  readonly sizeBytes: number;
}

/**
 * Inspects the data file of a finalized replica. Returns null when there is none. A compressed file with a damaged
 * header counts as a plain one, whose length no namenode accepts.
 * @param recordedBytes the length that the catalog has for the replica. If given, no file needs to be opened
 */
export async function inspectDataFile(
  files: FileSystem,
  paths: ReplicaPaths,
  recordedBytes = 0,
): Promise<DataFileInfo | null> {
  const [stats] = await files.stats([paths.data]);
  const id = await files.fileId(paths.data);
  if (!stats || id === null) return null;
  const { sizeBytes, links } = stats;
  if (!mayBeCompressedFileSize(sizeBytes)) return { id, links, sizeBytes, lengthBytes: sizeBytes };
  const lengthBytes = recordedBytes >= sizeBytes ? recordedBytes : await contentLength(files, paths, sizeBytes);
  return { id, links, sizeBytes, lengthBytes };
}

/**
 * Returns the length of a data file's content. User data may itself look like a compressed replica, but in that case
 * the number of checksums matches the size of the file.
 */
async function contentLength(files: FileSystem, paths: ReplicaPaths, sizeBytes: number): Promise<number> {
  const header = await withOpenFile(files, paths.data, 'read', readCompressedHeader);
  if (header === null || header.lengthBytes <= sizeBytes || header.lengthBytes > MAX_EXPANSION * sizeBytes)
    return sizeBytes;
  const checksumsFit = withOpenFile(files, paths.meta, 'read', async (meta) => {
    const format = decodeMetaHeader(await readFileRange(meta, META_HEADER_BYTES, 0));
    return format !== null && (await meta.sizeBytes()) === metaFileLength(format, sizeBytes);
  });
  return (await catchFileNotFound(checksumsFit, false)) ? sizeBytes : header.lengthBytes;
}

/**
 * The content of an open data file. Closing it closes the file. Rejects with EIO when its header is damaged.
 * @param lengthBytes the length of the finalized replica; 0 for a file that is known to be plain
 */
export async function openReplicaContent(file: BlockFile, path: string, lengthBytes: number): Promise<ReplicaContent> {
  if (lengthBytes <= MIN_COMPRESSED_FILE_BYTES) return file;
  const sizeBytes = file.openedBytes ?? (await file.sizeBytes());
  if (sizeBytes >= lengthBytes || !mayBeCompressedFileSize(sizeBytes)) return file;
  const header = await readCompressedHeader(file);
  if (header?.lengthBytes !== lengthBytes) throw new CorruptCompressedFileError(path, 'the header');
  return new CompressedFile(file, path, header);
}

/** Runs `use` on the content of the data file of a finalized replica with `lengthBytes`. */
export function withReplicaContent<T>(
  files: FileSystem,
  path: string,
  lengthBytes: number,
  use: (content: ReplicaContent) => Promise<T>,
): Promise<T> {
  return withOpenFile(files, path, 'read', async (file) => use(await openReplicaContent(file, path, lengthBytes)));
}

/** Runs `use` while the file is open. */
export async function withOpenFile<T>(
  files: FileSystem,
  path: string,
  mode: Parameters<FileSystem['open']>[1],
  use: (file: BlockFile) => Promise<T>,
): Promise<T> {
  const file = await files.open(path, mode);
  try {
    return await use(file);
  } finally {
    await file.close();
  }
}

/** Returns a function that reads ranges of the content. A range beyond the end is an error. */
export function createContentReader(content: ReplicaContent, path: string): ReplicaContentReader {
  // PERF: new memory for each read costs page faults and full garbage collections.
  let memory = Buffer.alloc(0);
  return (position, length) =>
    new Promise((resolve, reject) => {
      if (memory.length < length) memory = Buffer.allocUnsafeSlow(length);
      const bytes = memory.subarray(0, length);
      content.read(bytes, position, (error, count) => {
        if (error === null && count === length) resolve(bytes);
        else reject(error ?? refusalError('IOException', `${path} ends before ${position + length}`));
      });
    });
}

/** Writes content into an empty file as it is. */
export async function writeUncompressed(
  file: BlockFile,
  read: ReplicaContentReader,
  lengthBytes: number,
): Promise<void> {
  for (let position = 0; position < lengthBytes; position += DECOMPRESSION_SLICE_BYTES) {
    await writeFileRange(
      file,
      await read(position, Math.min(DECOMPRESSION_SLICE_BYTES, lengthBytes - position)),
      position,
    );
  }
}

interface ContentCopy {
  readonly from: string;
  readonly lengthBytes: number;
  readonly to: string;
  readonly keptBytes: number;
}

/**
 * Copies the first `keptBytes` of a replica with `lengthBytes` to a new, plain file on the same disk. A damaged frame
 * becomes zeros, which do not match their checksums. So the copy is as damaged as the replica, and can be repaired like it.
 * It is made in slices, because one long disk request would count as a stall.
 */
export function copyReplicaContent(
  files: FileSystem,
  { from, lengthBytes, to, keptBytes }: ContentCopy,
): Promise<void> {
  return withReplicaContent(files, from, lengthBytes, async (content) => {
    await withOpenFile(files, to, 'create', (file) =>
      writeUncompressed(file, pastDamage(createContentReader(content, from)), keptBytes),
    );
    if (await files.isSticky(from)) await files.setSticky(to);
  });
}

/** Copies a file within a disk as it is, in slices. Rejects if it does not exist. */
export async function copyFile(files: FileSystem, from: string, to: string): Promise<void> {
  const lengthBytes = (await files.sizeBytes(from)) ?? 0;
  await copyReplicaContent(files, { from, lengthBytes, to, keptBytes: lengthBytes });
}

/** Gives zeros for the frames that are damaged. Each read must begin at a frame. */
function pastDamage(read: ReplicaContentReader): ReplicaContentReader {
  const tolerant: ReplicaContentReader = async (position, length) => {
    try {
      return await read(position, length);
    } catch (error) {
      if (!(error instanceof CorruptCompressedFileError)) throw error;
      const bytes = Buffer.alloc(length);
      for (let at = 0; length > COMPRESSION_FRAME_BYTES && at < length; at += COMPRESSION_FRAME_BYTES) {
        bytes.set(await tolerant(position + at, Math.min(COMPRESSION_FRAME_BYTES, length - at)), at);
      }
      return bytes;
    }
  };
  return tolerant;
}
