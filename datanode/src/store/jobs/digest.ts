import { Blake3 } from '@rfs/base/checksum';
import { PIECE_BYTES, readerOf, withContent } from '../compress-dedup/data-file.js';
import type { FileSystem } from '../disk/files.js';
import { type Pace, spend } from './pace.js';

/** The digest of the content of a data file. Throws when it is too short. */
export function digest(
  files: FileSystem,
  { path, lengthBytes }: { path: string; lengthBytes: number },
  pace: Pace,
): Promise<Uint8Array> {
  return withContent(files, path, lengthBytes, async (content) => {
    const read = readerOf(content, path);
    const hasher = new Blake3();
    for (let position = 0; position < lengthBytes; position += PIECE_BYTES) {
      const length = Math.min(PIECE_BYTES, lengthBytes - position);
      await spend(pace, length);
      hasher.update(await read(position, length));
    }
    return hasher.digest();
  });
}
