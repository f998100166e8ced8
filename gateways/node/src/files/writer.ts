import type { DfsClient, DfsOutputStream } from '@rfs/client/dfs';
import type { FileData, WriteFlag, WriteOptions } from '../api/index.js';
import {
  bytesOf,
  checkInteger,
  codeOf,
  invalidArgument,
  Refusal,
  type Session,
  throwIfAborted,
} from '../session/index.js';

/** The names in WriteOptions. */
export const WRITE_OPTIONS = ['mode', 'flush', 'createParent', 'replication', 'blockSize', 'newBlock'] as const;

const WRITE_FLAGS: readonly WriteFlag[] = ['w', 'wx', 'a', 'ax'];
/** The replication of a file is a Java short. */
export const MAX_REPLICATION = 0x7fff;

/** Bytes to write: all at once, or piece by piece. */
export type Pieces = Uint8Array | AsyncIterable<Uint8Array>;

/** A file that is open for writing. It runs its operations one after the other, as DfsOutputStream requires. */
export class Writer {
  /** The path as the user gave it. */
  readonly path: string;
  /** The bytes of all writes, also of those that still wait. */
  writtenBytes = 0;
  private readonly session: Session;
  private readonly output: DfsOutputStream;
  private readonly aborted = new AbortController();
  private forget: (() => void) | undefined;
  private last: Promise<unknown> = Promise.resolve();
  private closing: Promise<void> | undefined;

  private constructor(session: Session, path: string, output: DfsOutputStream) {
    this.session = session;
    this.path = path;
    this.output = output;
  }

  /** Opens a file. It must be called inside of `session.run`. */
  static async open(session: Session, path: string, flag: WriteFlag, options: WriteOptions): Promise<Writer> {
    const output = await openOutput(session.client, session.resolve(path), flag, options);
    if (options.signal?.aborted) output.abort();
    throwIfAborted(options.signal);
    return new Writer(session, path, output);
  }

  /** Has the file completed when the file system is closed or the process ends, unless that has happened before. */
  completeAtEnd(): void {
    this.forget = this.session.addWriter(() => this.close());
  }

  /** Runs an operation after the earlier ones. Fails with EBADF after `close`. */
  enqueue(syscall: string, signal: AbortSignal | undefined, work: (output: DfsOutputStream) => Promise<void>) {
    return this.session.track({ syscall, path: this.path }, signal, async () => {
      if (this.closing !== undefined) throw new Refusal('EBADF', 'the file is closed');
      const result = this.last.then(() => work(this.output));
      // The caller gets the error from `result`, and the output stream repeats it for later operations.
      this.last = result.catch(() => undefined);
      return result;
    });
  }

  /** The caller may reuse `bytes` when the promise resolves. */
  write(bytes: Uint8Array): Promise<void> {
    this.writtenBytes += bytes.length;
    return this.enqueue('write', this.aborted.signal, (output) => output.write(bytes));
  }

  /** Writes one piece after the other. A single piece keeps its place among other writes. */
  async writeAll(pieces: Pieces): Promise<void> {
    if (pieces instanceof Uint8Array) return this.write(pieces);
    for await (const piece of pieces) await this.write(piece);
  }

  /** Completes the file after the earlier operations. Later calls have the same result. */
  close(): Promise<void> {
    this.closing ??= this.enqueue('close', this.aborted.signal, (output) => output.close()).finally(() =>
      this.forget?.(),
    );
    return this.closing;
  }

  /** Stops at once, without waiting for the cluster. The namenode closes the file with the bytes that have arrived. */
  abort(): void {
    this.closing ??= Promise.resolve();
    this.aborted.abort();
    this.output.abort();
    this.forget?.();
  }
}

/** The pieces of `data`. Throws a TypeError at once if it cannot be written, so that no file is replaced for nothing. */
export function piecesOf(data: FileData, encoding: BufferEncoding | undefined): Pieces {
  if (typeof data === 'string' || ArrayBuffer.isView(data)) return bytesOf(data, encoding);
  if (!(Symbol.iterator in Object(data) || Symbol.asyncIterator in Object(data))) {
    throw invalidArgument('data', data, 'a string, a Buffer, a TypedArray, a DataView, or an iterable of them');
  }
  return (async function* () {
    for await (const piece of data) yield bytesOf(piece, encoding);
  })();
}

async function openOutput(client: DfsClient, path: string, flag: WriteFlag, options: WriteOptions) {
  if (!WRITE_FLAGS.includes(flag)) {
    const reason = `HDFS can read a file (r), replace it (w, wx) or append to it (a, ax), but has no flag ${flag}`;
    throw new Refusal('ENOTSUP', reason);
  }
  const { settings } = client;
  const { mode = 0o666, flush: syncBlocks = false, createParent = true, newBlock = false } = options;
  const creation = {
    // The mode of a `stat` may be given, which has the type of the file.
    mode: checkInteger('mode', mode) & 0o1777 & ~settings.umask,
    unmaskedMode: mode & 0o1777,
    replication: checkInteger('replication', options.replication ?? settings.replication, 1, MAX_REPLICATION),
    blockSizeBytes: checkInteger('blockSize', options.blockSize ?? settings.blockSizeBytes, 1),
    createParent,
    syncBlocks,
  };
  const create = () => client.create(path, { ...creation, overwrite: flag === 'w' });
  const append = () => client.append(path, { newBlock, syncBlocks });
  if (flag.endsWith('x')) return create();
  // Only a directory cannot be overwritten.
  if (flag === 'w') return create().catch(on('EEXIST', (error) => Promise.reject(isDirectory(error))));
  // Another client may create the file between the two calls.
  return append().catch(on('ENOENT', () => create().catch(on('EEXIST', append))));
}

function isDirectory(cause: unknown): Refusal {
  return new Refusal('EISDIR', 'illegal operation on a directory', cause);
}

/** For `catch`: handles the refusals with this code, and throws all other errors. */
function on<T>(code: string, handle: (error: unknown) => Promise<T>): (error: unknown) => Promise<T> {
  return (error) => (codeOf(error) === code ? handle(error) : Promise.reject(error));
}
