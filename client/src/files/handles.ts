import { createInterface } from 'node:readline';
import type { DfsInputStream, FileStatus } from '@rfs/client/dfs';
import type { Abortable, FileHandle, ReadOptions, ReadStreamOptions } from '../api/index.js';
import {
  checkInteger,
  checkOptions,
  ErrnoRefusal,
  type Session,
  toBytes,
  toNodeStats,
  toUserError,
} from '../session/index.js';
import { ReadAhead } from './read-ahead.js';
import { readStream, readToEnd } from './reading.js';
import { writeStream } from './write-stream.js';
import { type FileWriter, toByteChunks } from './writer.js';

type Position = ReadOptions['position'];
type HandleReadOptions = ReadOptions & { readonly buffer?: NodeJS.ArrayBufferView };

/** The size of the buffer that `read` makes when it gets none, as in `node:fs`. */
const DEFAULT_READ_BYTES = 16 * 1024;
/** Libraries such as Apache Arrow recognize a handle by its numeric `fd`. No process has this descriptor, so `node:fs` refuses it. */
const NO_DESCRIPTOR = 2 ** 31 - 1;

/** The handle of a file that is open for reading. It holds nothing in the cluster. */
export function createReadHandle(
  session: Session,
  path: string,
  input: DfsInputStream,
  status: FileStatus,
): FileHandle {
  const readAhead = new ReadAhead(input);
  const cursor = { position: 0 };
  let isClosed = false;
  const opened = (): DfsInputStream => {
    if (isClosed) throw new ErrnoRefusal('EBADF', 'the file is closed');
    return input;
  };
  /**
   * Reads at the handle's position. The position advances immediately, so that concurrent reads get consecutive bytes.
   * A failure restores it, so that no bytes are skipped.
   */
  async function readNext<T>(length: number, readAt: (position: number) => Promise<T>): Promise<T> {
    const from = cursor.position;
    cursor.position = Math.min(input.lengthBytes, from + length);
    try {
      return await readAt(from);
    } catch (error) {
      cursor.position = Math.min(cursor.position, from);
      throw error;
    }
  }
  const close = async (): Promise<void> => {
    isClosed = true;
    readAhead.clear();
  };
  const { rejecting, throwing } = wrongDirection('write', path, 'reading');

  async function read(first?: NodeJS.ArrayBufferView | HandleReadOptions, ...rest: unknown[]) {
    const isBuffer = ArrayBuffer.isView(first);
    const options = isBuffer ? rangeOf(rest) : checkOptions(first, ['offset', 'length', 'position']);
    const buffer = isBuffer ? first : (first?.buffer ?? Buffer.alloc(DEFAULT_READ_BYTES));
    const bytes = toBytes(buffer);
    const offset = checkInteger('offset', options.offset ?? 0, 0, bytes.length);
    const length = checkInteger('length', options.length ?? bytes.length - offset, 0, bytes.length - offset);
    const position = checkInteger('position', numberOf(options.position) ?? -1, -1);
    const into = bytes.subarray(offset, offset + length);
    const readAt = (from: number) =>
      session.run({ syscall: 'read', path }, options.signal, () => {
        opened();
        return readAhead.read(from, into, options.signal);
      });
    return { bytesRead: await (position === -1 ? readNext(length, readAt) : readAt(position)), buffer };
  }

  async function readFile(given?: BufferEncoding | (Abortable & { encoding?: BufferEncoding | null })) {
    const options = checkOptions(given, ['encoding']);
    return readNext(input.lengthBytes, (from) =>
      session.run({ syscall: 'read', path }, options.signal, () => readToEnd(opened(), from, options)),
    );
  }

  function createReadStream(options?: ReadStreamOptions) {
    const stream = readStream(session, path, async () => opened(), options, cursor);
    return options?.autoClose === false ? stream : stream.once('close', close);
  }

  return {
    get fd() {
      return isClosed ? -1 : NO_DESCRIPTOR;
    },
    read: read as FileHandle['read'],
    readFile: readFile as FileHandle['readFile'],
    createReadStream,
    readLines: (options) => createInterface({ input: createReadStream(options), crlfDelay: Number.POSITIVE_INFINITY }),
    write: rejecting,
    writeFile: rejecting,
    appendFile: rejecting,
    createWriteStream: throwing,
    hflush: rejecting,
    hsync: rejecting,
    sync: rejecting,
    datasync: rejecting,
    stat: async () => toNodeStats(status, input.lengthBytes),
    close,
    [Symbol.asyncDispose]: close,
  };
}

/** The handle of a file that is open for writing. */
export function createWriteHandle(session: Session, writer: FileWriter): FileHandle {
  const { path, status } = writer;
  writer.completeAtEnd();
  const size = (): number => status.lengthBytes + writer.writtenBytes;
  const close = () => writer.close();
  const { rejecting, throwing } = wrongDirection('read', path, 'writing');

  async function writeAt(position: Position, bytes: Uint8Array): Promise<number> {
    if (![undefined, -1, size()].includes(numberOf(position))) {
      const reason = `HDFS writes only at the end of a file, which is ${size()} and not ${position}`;
      throw toUserError(new ErrnoRefusal('ENOTSUP', reason), { syscall: 'write', path });
    }
    await writer.write([bytes]);
    return bytes.length;
  }

  async function write(buffer: string | NodeJS.ArrayBufferView, ...rest: unknown[]) {
    if (typeof buffer === 'string') {
      const [position, encoding] = rest as [Position, BufferEncoding?];
      return { bytesWritten: await writeAt(position, toBytes(buffer, encoding)), buffer };
    }
    const bytes = toBytes(buffer);
    const options = rangeOf(rest);
    const offset = checkInteger('offset', options.offset ?? 0, 0, bytes.length);
    const length = checkInteger('length', options.length ?? bytes.length - offset, 0, bytes.length - offset);
    return { bytesWritten: await writeAt(options.position, bytes.subarray(offset, offset + length)), buffer };
  }

  const flush = (syscall: 'hflush' | 'hsync') => async (options?: Abortable) => {
    const { signal } = checkOptions(options);
    await writer.flush(syscall, signal);
  };

  const writeFile: FileHandle['writeFile'] = async (data, options) => {
    const { encoding, signal } = checkOptions(options, ['encoding']);
    const pieces = toByteChunks(data, encoding);
    await session.track({ syscall: 'write', path }, signal, () => writer.writeAll(pieces, signal));
  };

  return {
    get fd() {
      return writer.isClosed ? -1 : NO_DESCRIPTOR;
    },
    read: rejecting,
    readFile: rejecting,
    createReadStream: throwing,
    readLines: throwing,
    write: write as FileHandle['write'],
    writeFile,
    appendFile: writeFile,
    createWriteStream: (options) =>
      writeStream(session, async () => writer, checkOptions(options, ['encoding', 'highWaterMark'])),
    hflush: flush('hflush'),
    hsync: flush('hsync'),
    sync: flush('hsync'),
    datasync: flush('hsync'),
    stat: async () => toNodeStats(status, size()),
    close,
    [Symbol.asyncDispose]: close,
  };
}

/** The arguments of `read` and `write` after the buffer: options, or the offset, the length and the position. */
function rangeOf([first, length, position]: unknown[]): ReadOptions {
  if (typeof first === 'object' && first !== null)
    return checkOptions(first as ReadOptions, ['offset', 'length', 'position']);
  return { offset: first, length, position } as ReadOptions;
}

function numberOf(position: Position): number | undefined {
  return typeof position === 'bigint' ? Number(position) : (position ?? undefined);
}

/** The methods of a handle for the direction in which it is not open. */
function wrongDirection(syscall: string, path: string, openFor: string) {
  const throwing = (): never => {
    throw toUserError(new ErrnoRefusal('EBADF', `the file is open for ${openFor}`), { syscall, path });
  };
  return { throwing, rejecting: async () => throwing() };
}
