import { Blake3 } from '@rfs/base/checksum';
import { createContentReader, DECOMPRESSION_SLICE_BYTES, withReplicaContent } from '../compress-dedup/data-file.js';
import type { FileSystem } from '../disk/file-system.js';
import { type JobThrottle, waitForJobThrottle } from './job-throttle.js';

/** The digest of the content of a data file. Throws when it is too short. */
export function computeReplicaDigest(
  files: FileSystem,
  { path, lengthBytes }: { path: string; lengthBytes: number },
  pace: JobThrottle,
): Promise<Uint8Array> {
  return withReplicaContent(files, path, lengthBytes, async (content) => {
    const read = createContentReader(content, path);
    const hasher = new Blake3();
    for (let position = 0; position < lengthBytes; position += DECOMPRESSION_SLICE_BYTES) {
      const length = Math.min(DECOMPRESSION_SLICE_BYTES, lengthBytes - position);
      await waitForJobThrottle(pace, length);
      hasher.update(await read(position, length));
    }
    return hasher.digest();
  });
}
