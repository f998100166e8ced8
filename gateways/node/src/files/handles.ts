import type { DfsInputStream, FileStatus } from '@rfs/client/dfs';
import type { Abortable, FileHandle, ReadOptions } from '../api/index.js';
import { bytesOf, checkInteger, checkOptions, errorOf, Refusal, type Session, statsOf } from '../session/index.js';
import { readRest, readStream } from './reading.js';
import { writeStream } from './write-stream.js';
import { piecesOf, type Writer } from './writer.js';

type Position = number | null | undefined;

/** The handle of a file that is open for reading. It holds nothing in the cluster. */
export function readHandle(session: Session, path: string, input: DfsInputStream, status: FileStatus): FileHandle {
  let current = 0;
  let isClosed = false;
  const opened = (): DfsInputStream => {
    if (isClosed) throw new Refusal('EBADF', 'the file is closed');
    return input;
  };
  /**
   * Reads at the handle's position. That moves at once, so that reads at the same time get consecutive bytes. A failure moves it
   * back, so that no bytes are skipped.
   */
  async function readNext<T>(length: number, readAt: (position: number) => Promise<T>): Promise<T> {
    const from = current;
    current = Math.min(input.lengthBytes, from + length);
    try {
      return await readAt(from);
    } catch (error) {
      current = Math.min(current, from);
      throw error;
    }
  }
  const close = async (): Promise<void> => {
    isClosed = true;
  };
  const { rejecting, throwing } = wrongDirection('write', path, 'reading');

  async function read<T extends NodeJS.ArrayBufferView>(
    buffer: T,
    second?: number | ReadOptions,
    third?: number,
    fourth?: Position,
  ) {
    const bytes = bytesOf(buffer);
    const options: ReadOptions =
      typeof second === 'object' && second !== null
        ? checkOptions(second, ['offset', 'length', 'position'])
        : { offset: second, length: third, position: fourth };
    const offset = checkInteger('offset', options.offset ?? 0, 0, bytes.length);
    const length = checkInteger('length', options.length ?? bytes.length - offset, 0, bytes.length - offset);
    const position = checkInteger('position', options.position ?? -1, -1);
    const into = bytes.subarray(offset, offset + length);
    const readAt = (from: number) =>
      session.run({ syscall: 'read', path }, options.signal, () => opened().read(from, into, options.signal));
    return { bytesRead: await (position === -1 ? readNext(length, readAt) : readAt(position)), buffer };
  }

  async function readFile(given?: BufferEncoding | (Abortable & { encoding?: BufferEncoding | null })) {
    const options = checkOptions(given, ['encoding']);
    return readNext(input.lengthBytes, (from) =>
      session.run({ syscall: 'read', path }, options.signal, () => readRest(opened(), from, options)),
    );
  }

  return {
    read,
    readFile: readFile as FileHandle['readFile'],
    createReadStream: (options) => readStream(session, path, async () => opened(), options, current),
    write: rejecting,
    writeFile: rejecting,
    createWriteStream: throwing,
    hflush: rejecting,
    hsync: rejecting,
    sync: rejecting,
    stat: async () => statsOf(status, input.lengthBytes),
    close,
    [Symbol.asyncDispose]: close,
  };
}

/** The handle of a file that is open for writing. `status` is from before the first write. */
export function writeHandle(session: Session, writer: Writer, status: FileStatus): FileHandle {
  const { path } = writer;
  writer.completeAtEnd();
  const size = (): number => status.lengthBytes + writer.writtenBytes;
  const close = () => writer.close();
  const { rejecting, throwing } = wrongDirection('read', path, 'writing');

  async function writeAt(position: Position, bytes: Uint8Array): Promise<number> {
    if ((position ?? size()) !== size()) {
      const reason = `HDFS writes only at the end of a file, which is ${size()} and not ${position}`;
      throw errorOf(new Refusal('ENOTSUP', reason), { syscall: 'write', path });
    }
    await writer.write([bytes]);
    return bytes.length;
  }

  async function write(buffer: string | NodeJS.ArrayBufferView, ...rest: unknown[]) {
    if (typeof buffer === 'string') {
      const [position, encoding] = rest as [Position, BufferEncoding?];
      return { bytesWritten: await writeAt(position, bytesOf(buffer, encoding)), buffer };
    }
    const bytes = bytesOf(buffer);
    const [second, third, position] = rest as [Position, Position, Position];
    const offset = checkInteger('offset', second ?? 0, 0, bytes.length);
    const length = checkInteger('length', third ?? bytes.length - offset, 0, bytes.length - offset);
    return { bytesWritten: await writeAt(position, bytes.subarray(offset, offset + length)), buffer };
  }

  const flush = (syscall: 'hflush' | 'hsync') => async (options?: Abortable) =>
    writer.enqueue(syscall, checkOptions(options).signal, async (output) => {
      if (status.isErasureCoded) throw new Refusal('ENOTSUP', 'an erasure-coded file is safe only when it is closed');
      await (syscall === 'hflush' ? output.hflush() : output.hsync({ updateLength: true }));
    });

  return {
    read: rejecting,
    readFile: rejecting,
    createReadStream: throwing,
    write: write as FileHandle['write'],
    async writeFile(data, options) {
      const { encoding, signal } = checkOptions(options, ['encoding']);
      const pieces = piecesOf(data, encoding);
      await session.track({ syscall: 'write', path }, signal, () => writer.writeAll(pieces, signal));
    },
    createWriteStream: (options) =>
      writeStream(session, Promise.resolve(writer), checkOptions(options, ['encoding', 'highWaterMark'])),
    hflush: flush('hflush'),
    hsync: flush('hsync'),
    sync: flush('hsync'),
    stat: async () => statsOf(status, size()),
    close,
    [Symbol.asyncDispose]: close,
  };
}

/** The methods of a handle for the direction in which it is not open. */
function wrongDirection(syscall: string, path: string, openFor: string) {
  const throwing = (): never => {
    throw errorOf(new Refusal('EBADF', `the file is open for ${openFor}`), { syscall, path });
  };
  return { throwing, rejecting: async () => throwing() };
}
