import { type ReplicaContentReader, writeCompressed } from '../compress-dedup/compressed-file.js';
import {
  createContentReader,
  DECOMPRESSION_SLICE_BYTES,
  withOpenFile,
  withReplicaContent,
  writeUncompressed,
} from '../compress-dedup/data-file.js';
import type { FileSystem } from '../disk/file-system.js';
import type { ReplicaPaths } from '../disk/layout.js';
import { closeReplicaFiles, openReplicaFiles } from '../replica-files.js';
import { type JobThrottle, waitForJobThrottle } from './job-throttle.js';

/** A replica is compressed only if it shrinks to this fraction of its length, because compressed reads cost more. */
const MAX_RATIO = 0.9;

interface Recoding {
  readonly paths: ReplicaPaths;
  readonly lengthBytes: number;
  readonly to: string;
  readonly compresses: boolean;
}

/** Writes the content of a replica to the new file `to`, compressed or plain. Resolves to false if it shrinks too little. */
export async function transcodeDataFile(files: FileSystem, recoding: Recoding, pace: JobThrottle): Promise<boolean> {
  const { paths, lengthBytes, to, compresses } = recoding;
  const replica = await openReplicaFiles(files, paths, lengthBytes);
  const readNow = createContentReader(replica.data, paths.data);
  const read: ReplicaContentReader = (position, length) =>
    waitForJobThrottle(pace, length).then(() => readNow(position, length));
  // The number of checksums must distinguish a compressed file from a plain one (inspectDataFile).
  const maxBytes =
    replica.meta === null ? 0 : Math.min(lengthBytes * MAX_RATIO, lengthBytes - replica.format.bytesPerChecksum);
  try {
    return await withOpenFile(files, to, 'create', (file) =>
      compresses
        ? writeCompressed(file, read, lengthBytes, maxBytes)
        : writeUncompressed(file, read, lengthBytes).then(() => true),
    );
  } finally {
    await closeReplicaFiles(replica);
  }
}

/** Compares the contents of two data files with the same length. */
export function areDataFilesEqual(
  files: FileSystem,
  { one, other, lengthBytes }: { one: string; other: string; lengthBytes: number },
  pace: JobThrottle,
): Promise<boolean> {
  return withReplicaContent(files, one, lengthBytes, (oneContent) =>
    withReplicaContent(files, other, lengthBytes, async (otherContent) => {
      const [readOne, readOther] = [createContentReader(oneContent, one), createContentReader(otherContent, other)];
      for (let position = 0; position < lengthBytes; position += DECOMPRESSION_SLICE_BYTES) {
        const length = Math.min(DECOMPRESSION_SLICE_BYTES, lengthBytes - position);
        await waitForJobThrottle(pace, length);
        if (!(await readOne(position, length)).equals(await readOther(position, length))) return false;
      }
      return true;
    }),
  );
}
