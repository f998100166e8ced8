import type { DfsClient, DfsOutputStream } from '@rfs/client/dfs';
import type { FileData, WriteFlag, WriteOptions } from '../api/index.js';
import {
  bytesOf,
  checkInteger,
  codeOf,
  invalidArgument,
  onAbort,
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

  /**
   * Opens a file, and returns what `use` makes of it. Until then, the signal of the options aborts the writer. It must be called
   * inside of `session.run`.
   */
  static async open<T>(
    session: Session,
    path: string,
    options: WriteOptions & { readonly flag: WriteFlag },
    use: (writer: Writer) => T | Promise<T>,
  ): Promise<T> {
    const opening = openOutput(session.client, session.resolve(path), options.flag, options).then(
      (output) => new Writer(session, path, output),
    );
    const abort = async (): Promise<void> => {
      const writer = await opening;
      writer.abort();
      await writer.output.released;
    };
    const { signal } = options;
    const forget = signal && onAbort(signal, () => session.waitForRelease(path, abort()));
    try {
      const writer = await opening;
      throwIfAborted(signal);
      return await use(writer);
    } finally {
      forget?.();
    }
  }

  /** Has the file completed when the file system is closed or the process ends, unless that has happened before. */
  completeAtEnd(): void {
    if (!this.aborted.signal.aborted) this.forget = this.session.addWriter(() => this.close());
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

  /** Writes the pieces as one operation. The caller may reuse them when the promise resolves. */
  write(pieces: readonly Uint8Array[]): Promise<void> {
    for (const { length } of pieces) this.writtenBytes += length;
    return this.enqueue('write', this.aborted.signal, async (output) => {
      for (const piece of pieces) await output.write(piece);
    });
  }

  /** Writes one piece after the other, until `signal` aborts. A single piece keeps its place among other writes. */
  async writeAll(pieces: Pieces, signal?: AbortSignal): Promise<void> {
    if (pieces instanceof Uint8Array) return this.write([pieces]);
    for await (const piece of pieces) {
      throwIfAborted(signal);
      await this.write([piece]);
    }
  }

  /** Completes the file after the earlier operations. Later calls have the same result. After `abort` it rejects. */
  close(): Promise<void> {
    this.closing ??= this.enqueue('close', this.aborted.signal, (output) => output.close()).finally(() => this.end());
    return this.closing;
  }

  /** Stops at once, without waiting for the cluster. The namenode closes the file with the bytes that have arrived. */
  abort(): void {
    this.aborted.abort();
    this.output.abort();
    this.end();
  }

  private end(): void {
    this.forget?.();
    const { released } = this.output;
    if (released !== undefined) this.session.waitForRelease(this.path, released);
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
