import type { Interface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import type { FileData, ReadStreamOptions, WriteStreamOptions } from './file-options.js';
import type { Abortable, Stats } from './stats.js';

/** The options of `FileHandle.read`. */
export interface ReadOptions extends Abortable {
  /** Where in the buffer the bytes are put. By default 0. */
  readonly offset?: number | undefined;
  /** How many bytes are wanted. By default as many as fit. */
  readonly length?: number | undefined;
  /** Where in the file they are. Without it, the read begins at the handle's position and moves that. */
  readonly position?: number | bigint | null | undefined;
}

/**
 * An open file. It is either read or written; the methods for the other direction fail with `EBADF`. A reader sees the bytes
 * that were there when it opened the file. Writes are made in the order of their calls.
 */
export interface FileHandle extends AsyncDisposable {
  /** 2147483647, and -1 after `close`. It is no descriptor of the process: libraries recognize a handle by this field. */
  readonly fd: number;
  /**
   * Reads into `buffer`, by default a new one of 16 KiB. It gets fewer bytes than wanted only at the end of the file. Reads with a
   * position run in parallel. Consecutive reads are served from a read-ahead of up to 4 MiB.
   */
  read<T extends NodeJS.ArrayBufferView>(buffer: T, options?: ReadOptions): Promise<{ bytesRead: number; buffer: T }>;
  read<T extends NodeJS.ArrayBufferView>(
    buffer: T,
    offset: number,
    length?: number,
    position?: number | bigint | null,
  ): Promise<{ bytesRead: number; buffer: T }>;
  read<T extends NodeJS.ArrayBufferView = Buffer>(
    options?: ReadOptions & { buffer?: T },
  ): Promise<{ bytesRead: number; buffer: T }>;
  /** Reads from the handle's position to the end of the file. */
  readFile(options?: Abortable & { encoding?: null | undefined }): Promise<Buffer>;
  readFile(options: BufferEncoding | (Abortable & { encoding: BufferEncoding })): Promise<string>;
  /** A stream from `start`, or from the handle's position. It does not move that position. */
  createReadStream(options?: ReadStreamOptions): Readable;
  /** The lines of `createReadStream`, for `for await`. */
  readLines(options?: ReadStreamOptions): Interface;
  /**
   * Writes at the end of the file. Another `position` fails with `ENOTSUP`. The buffer may be reused when the promise resolves,
   * but the bytes are safe only after `hflush`, `hsync` or `close`.
   */
  write<T extends NodeJS.ArrayBufferView>(
    buffer: T,
    offset?: number,
    length?: number,
    position?: number | null,
  ): Promise<{ bytesWritten: number; buffer: T }>;
  write<T extends NodeJS.ArrayBufferView>(
    buffer: T,
    options: Omit<ReadOptions, 'signal'>,
  ): Promise<{ bytesWritten: number; buffer: T }>;
  write(
    text: string,
    position?: number | null,
    encoding?: BufferEncoding,
  ): Promise<{ bytesWritten: number; buffer: string }>;
  /** Writes all of `data` at the end of the file. Each piece of an iterable is a write of its own. The handle stays open. */
  writeFile(data: FileData, options?: BufferEncoding | (Abortable & { encoding?: BufferEncoding })): Promise<void>;
  /** The same as `writeFile`. */
  appendFile(data: FileData, options?: BufferEncoding | (Abortable & { encoding?: BufferEncoding })): Promise<void>;
  /** A stream to the end of the file. It closes the file when it ends. If it is aborted, so is the handle, and `close` rejects. */
  createWriteStream(options?: Pick<WriteStreamOptions, 'encoding' | 'highWaterMark' | 'signal'>): Writable;
  /**
   * Waits until all datanodes of the pipeline have the written bytes in memory. New readers then see them, and they survive
   * the end of this process. Fails with `ENOTSUP` for an erasure-coded file, where HDFS cannot promise that.
   */
  hflush(options?: Abortable): Promise<void>;
  /** Like `hflush`, but the datanodes also sync the bytes to disk, and `stat` shows the new size to all clients. */
  hsync(options?: Abortable): Promise<void>;
  /** The name that `node:fs` has for `hsync`. */
  sync(options?: Abortable): Promise<void>;
  /** The same as `sync`. */
  datasync(options?: Abortable): Promise<void>;
  /** The status at the time of opening. Its `size` is what this handle can read, or the size after its writes. */
  stat(): Promise<Stats>;
  /** Closes the handle. A written file is complete when the promise resolves. `await using` calls it. */
  close(): Promise<void>;
}
