import type { Readable, Writable } from 'node:stream';
import type { FileHandle } from './file-handle.js';
import type { FileData, ReadStreamOptions, WriteFlag, WriteOptions, WriteStreamOptions } from './file-options.js';
import type { Abortable, Mode } from './stats.js';

/** The methods of a `FileSystem` for the contents of files. Readers verify checksums, and go on at another datanode when one fails. */
export interface FileCalls {
  /** Reads a whole file, as a string if an encoding is given. Fails with `EFBIG` above 2 GiB. */
  readFile(path: string, options?: Abortable & { encoding?: null | undefined }): Promise<Buffer>;
  readFile(path: string, options: BufferEncoding | (Abortable & { encoding: BufferEncoding })): Promise<string>;
  /**
   * Writes a whole file. `flag` is `w` by default. When the promise resolves, the file is closed and other clients can
   * read it.
   */
  writeFile(
    path: string,
    data: FileData,
    options?: BufferEncoding | (WriteOptions & { encoding?: BufferEncoding; flag?: WriteFlag | number }),
  ): Promise<void>;
  /** Like `writeFile` with the flag `a`. A file has one writer at a time; a second one gets `EBUSY`. */
  appendFile(
    path: string,
    data: FileData,
    options?: BufferEncoding | (WriteOptions & { encoding?: BufferEncoding; flag?: WriteFlag | number }),
  ): Promise<void>;
  /** A stream of the bytes of a file, or of a range of them. The file is opened when the stream is first read. */
  createReadStream(path: string, options?: BufferEncoding | ReadStreamOptions): Readable;
  /** A stream into a file. At its event `finish`, the file is closed and other clients can read it. */
  createWriteStream(path: string, options?: BufferEncoding | WriteStreamOptions): Writable;
  /** Opens a file for reading (`r`, the default) or for writing. A number or a string as `options` is the mode. A signal aborts only the opening. */
  open(path: string, flags?: 'r' | WriteFlag | number, options?: Mode | WriteOptions): Promise<FileHandle>;
  /** Copies the bytes and the mode of a file through this process. With `constants.COPYFILE_EXCL` as `mode`, `dest` must be new. */
  copyFile(src: string, dest: string, mode?: number, options?: Abortable): Promise<void>;
  /** Cuts a file to `length` bytes, by default 0, and waits until it can be written again. A larger length fails with `EINVAL`. */
  truncate(path: string, length?: number, options?: Abortable): Promise<void>;
}
