import { type ReadContent, writeCompressed } from '../compress-dedup/compressed-file.js';
import { PIECE_BYTES, readerOf, withContent, withFile, writePlain } from '../compress-dedup/data-file.js';
import type { FileSystem } from '../disk/files.js';
import type { ReplicaPaths } from '../disk/layout.js';
import { closeFiles, openFiles } from '../replica-files.js';
import { type Pace, spend } from './pace.js';

/** A replica is compressed only if it shrinks to this fraction of its length, because compressed reads cost more. */
const MAX_RATIO = 0.9;

interface Recoding {
  readonly paths: ReplicaPaths;
  readonly lengthBytes: number;
  readonly to: string;
  readonly compresses: boolean;
}

/** Writes the content of a replica to the new file `to`, compressed or plain. Resolves to false if it shrinks too little. */
export async function recode(files: FileSystem, recoding: Recoding, pace: Pace): Promise<boolean> {
  const { paths, lengthBytes, to, compresses } = recoding;
  const replica = await openFiles(files, paths, lengthBytes);
  const readNow = readerOf(replica.data, paths.data);
  const read: ReadContent = (position, length) => spend(pace, length).then(() => readNow(position, length));
  // The number of checksums must distinguish a compressed file from a plain one (inspectData).
  const maxBytes =
    replica.meta === null ? 0 : Math.min(lengthBytes * MAX_RATIO, lengthBytes - replica.format.bytesPerChecksum);
  try {
    return await withFile(files, to, 'create', (file) =>
      compresses
        ? writeCompressed(file, read, lengthBytes, maxBytes)
        : writePlain(file, read, lengthBytes).then(() => true),
    );
  } finally {
    await closeFiles(replica);
  }
}

/** Compares the contents of two data files with the same length. */
export function areEqual(
  files: FileSystem,
  { one, other, lengthBytes }: { one: string; other: string; lengthBytes: number },
  pace: Pace,
): Promise<boolean> {
  return withContent(files, one, lengthBytes, (oneContent) =>
    withContent(files, other, lengthBytes, async (otherContent) => {
      const [readOne, readOther] = [readerOf(oneContent, one), readerOf(otherContent, other)];
      for (let position = 0; position < lengthBytes; position += PIECE_BYTES) {
        const length = Math.min(PIECE_BYTES, lengthBytes - position);
        await spend(pace, length);
        if (!(await readOne(position, length)).equals(await readOther(position, length))) return false;
      }
      return true;
    }),
  );
}
