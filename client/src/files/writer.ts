import type { DfsClient, DfsOutputStream, FileStatus, OutputStreamWithStatus } from '@rfs/client/dfs';
import type { FileData } from '../api/index.js';
import { ErrnoRefusal, invalidArgument, onAbort, type Session, throwIfAborted, toBytes } from '../session/index.js';
import { type OpenOutputOptions, openOutput } from './open-output.js';

/** A write checks its abort signal after this many bytes, as in `node:fs`. */
const SLICE_BYTES = 512 * 1024;

/** Bytes to write: all at once, or piece by piece. */
export type ByteChunks = Uint8Array | AsyncIterable<Uint8Array>;

/** A file that is open for writing. It runs its operations one after the other, as DfsOutputStream requires. */
export class FileWriter {
  /** The path as the user gave it. */
  readonly path: string;
  /** The total bytes of all writes, including queued ones. */
  writtenBytes = 0;
  private readonly session: Session;
  private readonly output: OutputStreamWithStatus;
  private readonly aborted = new AbortController();
  private forget: (() => void) | undefined;
  private last: Promise<unknown> = Promise.resolve();
  private closing: Promise<void> | undefined;

  private constructor(session: Session, path: string, output: OutputStreamWithStatus) {
    this.session = session;
    this.path = path;
    this.output = output;
  }

  /**
   * Opens a file and returns the result of `use`. Until then, the client's signal aborts the writer.
   * @param client the client of the running `session.run`
   */
  static async open<T>(
    session: Session,
    client: DfsClient,
    path: string,
    options: OpenOutputOptions,
    use: (writer: FileWriter) => T | Promise<T>,
  ): Promise<T> {
    const opening = openOutput(client, session.resolve(path), options).then(
      (output) => new FileWriter(session, path, output),
    );
    const abort = async (): Promise<void> => {
      const writer = await opening;
      writer.abort();
      await writer.output.released;
    };
    const { signal } = client;
    const forget = signal && onAbort(signal, () => session.waitForRelease(path, abort()));
    try {
      const writer = await opening;
      throwIfAborted(signal);
      return await use(writer);
    } finally {
      forget?.();
    }
  }

  /** The status of the file before the first write. */
  get status(): FileStatus {
    return this.output.status;
  }

  /** True once `close` has been called. */
  get isClosed(): boolean {
    return this.closing !== undefined;
  }

  /**
   * Registers the file to be completed when the file system is closed or the process exits, if it is still open then.
   */
  completeAtEnd(): void {
    if (!this.aborted.signal.aborted) this.forget = this.session.addWriter(() => this.close());
  }

  /** Runs an operation after the earlier ones, unless `signal` has aborted by then. Fails with EBADF after `close`. */
  private enqueue(syscall: string, signal: AbortSignal | undefined, work: (output: DfsOutputStream) => Promise<void>) {
    return this.session.track({ syscall, path: this.path }, signal, async () => {
      if (this.isClosed) throw new ErrnoRefusal('EBADF', 'the file is closed');
      const result = this.last.then(() => {
        throwIfAborted(signal);
        return work(this.output);
      });
      // The caller gets the error from `result`, and the output stream repeats it for later operations.
      this.last = result.catch(() => undefined);
      return result;
    });
  }

  /** Writes the pieces as one operation. The caller may reuse them when the promise resolves. After `signal` aborts, the rest is dropped. */
  write(pieces: readonly Uint8Array[], signal?: AbortSignal): Promise<void> {
    let restBytes = pieces.reduce((sum, { length }) => sum + length, 0);
    this.writtenBytes += restBytes;
    return this.enqueue('write', this.aborted.signal, async (output) => {
      this.session.unflushed.set(this.status.fileId, () => this.flushForReader());
      try {
        for (const piece of pieces) {
          for (let at = 0; at < piece.length; at += SLICE_BYTES) {
            throwIfAborted(signal);
            const slice = piece.subarray(at, at + SLICE_BYTES);
            await output.write(slice);
            restBytes -= slice.length;
          }
        }
      } finally {
        this.writtenBytes -= restBytes;
      }
    });
  }

  /** Writes one piece after the other, until `signal` aborts. A single piece keeps its place among other writes. */
  async writeAll(pieces: ByteChunks, signal?: AbortSignal): Promise<void> {
    if (ArrayBuffer.isView(pieces)) return this.write([pieces], signal);
    for await (const piece of pieces) await this.write([piece], signal);
  }

  /** Makes the earlier writes visible to new readers, or with `hsync` also durable. */
  flush(syscall: 'hflush' | 'hsync', signal?: AbortSignal): Promise<void> {
    return this.enqueue(syscall, signal, async (output) => {
      if (this.status.isErasureCoded)
        throw new ErrnoRefusal('ENOTSUP', 'an erasure-coded file is safe only when it is closed');
      await (syscall === 'hflush' ? output.hflush({ signal }) : output.hsync({ updateLength: true, signal }));
      this.session.unflushed.delete(this.status.fileId);
    });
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

  /** If the writer has failed, its own calls report that, and a reader gets the bytes that the cluster has. */
  private async flushForReader(): Promise<void> {
    if (this.status.isErasureCoded && !this.isClosed)
      throw new ErrnoRefusal('EBUSY', 'this client is writing the erasure-coded file. Close it before reading it');
    await Promise.allSettled([this.closing ?? this.flush('hflush')]);
  }

  private end(): void {
    this.forget?.();
    this.session.unflushed.delete(this.status.fileId);
    const { released } = this.output;
    if (released !== undefined) this.session.waitForRelease(this.path, released);
  }
}

/** The pieces of `data`. Throws a TypeError at once if it cannot be written, so that no file is replaced for nothing. */
export function toByteChunks(data: FileData, encoding: BufferEncoding | undefined): ByteChunks {
  if (typeof data === 'string' || ArrayBuffer.isView(data)) return toBytes(data, encoding);
  if (!(Symbol.iterator in Object(data) || Symbol.asyncIterator in Object(data))) {
    throw invalidArgument('data', data, 'a string, a Buffer, a TypedArray, a DataView, or an iterable of them');
  }
  return (async function* () {
    for await (const piece of data) yield toBytes(piece, encoding);
  })();
}
