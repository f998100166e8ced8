import { Readable } from 'node:stream';
import type { DfsClient, DfsInputStream } from '@rfs/client/dfs';
import type { ReadStreamOptions } from '../api/index.js';
import { checkInteger, checkOptions, ErrnoRefusal, onAbort, type Session } from '../session/index.js';

/** The limit of `readFile` in Node.js. */
const MAX_READ_FILE_BYTES = 2 ** 31 - 1;
/** As in the read streams of `node:fs`. */
const HIGH_WATER_MARK_BYTES = 64 * 1024;

/** Opens a file at an absolute path, with all bytes that the session has written to it. */
export async function openInput({ unflushed }: Session, client: DfsClient, path: string): Promise<DfsInputStream> {
  if (unflushed.size > 0 && !path.includes('/.snapshot/')) {
    const status = await client.getFileLinkInfo(path);
    if (status !== undefined) await unflushed.get(status.fileId)?.();
  }
  return client.open(path);
}

/** The bytes from `position` to the end of the file, or their text. */
export async function readToEnd(
  input: DfsInputStream,
  position: number,
  { encoding, signal }: { encoding?: BufferEncoding | null | undefined; signal?: AbortSignal | undefined },
): Promise<Buffer | string> {
  const length = Math.max(0, input.lengthBytes - position);
  if (length > MAX_READ_FILE_BYTES)
    throw new ErrnoRefusal('EFBIG', `${length} bytes are too many; use createReadStream`);
  const bytes = Buffer.allocUnsafe(length);
  await input.read(position, bytes, signal);
  return encoding ? bytes.toString(encoding) : bytes;
}

/**
 * A stream of a file. Throws a TypeError for wrong options.
 * @param open is called at the first read
 * @param cursor unless the options have a `start`, the stream begins at this position and advances it
 */
export function readStream(
  session: Session,
  path: string,
  open: (client: DfsClient) => Promise<DfsInputStream>,
  given: BufferEncoding | ReadStreamOptions | undefined,
  cursor = { position: 0 },
): Readable {
  const options = checkOptions(given, ['start', 'end', 'encoding', 'highWaterMark', 'autoClose']);
  const { start = 0, end = Number.POSITIVE_INFINITY, encoding, signal } = options;
  checkInteger('start', start);
  if (end !== Number.POSITIVE_INFINITY) checkInteger('end', end, start);
  async function* chunks(): AsyncGenerator<Buffer, void> {
    const input = await session.run({ syscall: 'open', path }, signal, () => open(session.clientFor(signal)));
    const pieces = input.stream(options.start ?? cursor.position, end - start + 1);
    // A stream that is not read to its end still holds a datanode connection, which must be closed with the session.
    const forget = onAbort(session.closed, () => void pieces.return());
    try {
      // A piece is valid only until the next one, and a stream's consumer may keep its chunks.
      for await (const piece of session.iterate({ syscall: 'read', path }, signal, pieces)) {
        if (options.start === undefined) cursor.position += piece.length;
        yield Buffer.from(piece);
      }
    } finally {
      forget();
    }
  }
  const highWaterMark = options.highWaterMark ?? HIGH_WATER_MARK_BYTES;
  return Readable.from(chunks(), { objectMode: false, highWaterMark, encoding, signal });
}
