import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { inspectDataFile, withReplicaContent } from '../compress-dedup/data-file.js';
import type { FileSystem } from '../disk/file-system.js';
import { metaFileName } from '../disk/layout.js';
import {
  ChecksumType,
  checksumBytesPerChunk,
  decodeMetaHeader,
  META_HEADER_BYTES,
  metaFileLength,
} from '../disk/meta-header.js';
import { continueCrc } from './chunk-checksums.js';
import { readFileRange } from './integrity.js';

/**
 * Chooses the meta file that belongs to a block's data, if `directory` has several: the newest one that matches the data.
 * A crash leaves two when a copy was about to replace an older replica or had just done so. The data shows which meta
 * file is right, and the others are removed. If none matches, the newest one is chosen and nothing is removed.
 */
export async function chooseMetaFile(
  files: FileSystem,
  data: string,
  directory: string,
  blockId: BlockId,
  stamps: readonly GenerationStamp[],
): Promise<GenerationStamp> {
  const newestFirst = [...stamps].sort((a, b) => b - a);
  const [newest] = newestFirst as [GenerationStamp];
  if (stamps.length === 1) return newest;
  for (const stamp of newestFirst) {
    if (!(await fits(files, data, `${directory}/${metaFileName(blockId, stamp)}`))) continue;
    for (const other of stamps) if (other !== stamp) await files.remove(`${directory}/${metaFileName(blockId, other)}`);
    return stamp;
  }
  return newest;
}

/** True when there is one checksum for each chunk of the data, and the last checksum matches the last chunk. */
async function fits(files: FileSystem, dataPath: string, metaPath: string): Promise<boolean> {
  const dataLength = (await inspectDataFile(files, { data: dataPath, meta: metaPath }))?.lengthBytes;
  if (dataLength === undefined) return false;
  const meta = await files.open(metaPath, 'read');
  try {
    const format = decodeMetaHeader(await readFileRange(meta, META_HEADER_BYTES, 0));
    if (format === null || (await meta.sizeBytes()) !== metaFileLength(format, dataLength)) return false;
    if (format.type === ChecksumType.NULL || dataLength === 0) return true;
    const lastStart = (Math.ceil(dataLength / format.bytesPerChecksum) - 1) * format.bytesPerChecksum;
    const chunk = await withReplicaContent(files, dataPath, dataLength, (data) =>
      readFileRange(data, format.bytesPerChecksum, lastStart),
    );
    const sum = await readFileRange(meta, checksumBytesPerChunk(format), metaFileLength(format, lastStart));
    return continueCrc(format, chunk, 0) === sum.readUInt32BE(0);
  } finally {
    await meta.close();
  }
}
