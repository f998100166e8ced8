import type { Readable, Writable } from 'node:stream';
import type { FileHandle } from './file-handle.js';
import type { Abortable } from './stats.js';

/**
 * How a file is opened for writing. `w` replaces it, and `a` appends to it; both create a missing file. With `x` the call
 * fails with `EEXIST` if the path exists. HDFS cannot change written bytes, so flags with `+` fail with `ENOTSUP`.
 */
export type WriteFlag = 'w' | 'wx' | 'a' | 'ax';

/** What can be written to a file. A readable stream is an async iterable. */
export type FileData =
  | string
  | NodeJS.ArrayBufferView
  | Iterable<string | NodeJS.ArrayBufferView>
  | AsyncIterable<string | NodeJS.ArrayBufferView>;

/** The options for writing a file. An aborted write leaves the file with a part of its data. */
export interface WriteOptions extends Abortable {
  /** The permissions of a new file, before `fs.permissions.umask-mode` is applied. By default `0o666`. */
  readonly mode?: number | undefined;
  /** The datanodes sync each block to disk when it ends, so that the closed file survives a power loss. */
  readonly flush?: boolean | undefined;
  /** Creates missing parent directories, as all HDFS clients do. With `false` the call fails with `ENOENT`, as in `node:fs`. */
  readonly createParent?: boolean | undefined;
  /** The number of replicas of a new file. By default `dfs.replication`. */
  readonly replication?: number | undefined;
  /** The block size of a new file in bytes. By default `dfs.blocksize`. */
  readonly blockSize?: number | undefined;
  /** Appended data begins a new block. An erasure-coded file can be appended to only in this way. */
  readonly newBlock?: boolean | undefined;
}

/** The options of `createWriteStream`. */
export interface WriteStreamOptions extends WriteOptions {
  /** By default `w`. */
  readonly flags?: WriteFlag | undefined;
  /** The encoding of written strings. By default `utf8`. */
  readonly encoding?: BufferEncoding | undefined;
  /** How many bytes the stream buffers before `write` returns false. */
  readonly highWaterMark?: number | undefined;
}

/** The options of `createReadStream`. */
export interface ReadStreamOptions extends Abortable {
  /** The position of the first byte. By default 0. */
  readonly start?: number | undefined;
  /** The position of the last byte, which is included. By default the end of the file. */
  readonly end?: number | undefined;
  /** The stream gives strings instead of buffers. */
  readonly encoding?: BufferEncoding | undefined;
  /** How many bytes the stream buffers. */
  readonly highWaterMark?: number | undefined;
}

/** The methods of a `FileSystem` for the contents of files. Readers verify checksums, and go on at another datanode when one fails. */
export interface FileCalls {
  /** Reads a whole file, as a string if an encoding is given. Fails with `EFBIG` above 2 GiB. */
  readFile(path: string, options?: Abortable & { encoding?: null | undefined }): Promise<Buffer>;
  readFile(path: string, options: BufferEncoding | (Abortable & { encoding: BufferEncoding })): Promise<string>;
  /** Writes a whole file. `flag` is `w` by default. When the promise resolves, the file is closed and everybody can read it. */
  writeFile(
    path: string,
    data: FileData,
    options?: BufferEncoding | (WriteOptions & { encoding?: BufferEncoding; flag?: WriteFlag }),
  ): Promise<void>;
  /** Like `writeFile` with the flag `a`. A file has one writer at a time; a second one gets `EBUSY`. */
  appendFile(
    path: string,
    data: FileData,
    options?: BufferEncoding | (WriteOptions & { encoding?: BufferEncoding; flag?: WriteFlag }),
  ): Promise<void>;
  /** A stream of the bytes of a file, or of a range of them. The file is opened when the stream is first read. */
  createReadStream(path: string, options?: BufferEncoding | ReadStreamOptions): Readable;
  /** A stream into a file. At its event `finish`, the file is closed and everybody can read it. */
  createWriteStream(path: string, options?: BufferEncoding | WriteStreamOptions): Writable;
  /** Opens a file for reading (`r`, the default) or for writing. A number as `options` is the mode. A signal aborts only the opening. */
  open(path: string, flags?: 'r' | WriteFlag, options?: number | WriteOptions): Promise<FileHandle>;
  /** Copies the bytes and the mode of a file through this process. With `constants.COPYFILE_EXCL` of `node:fs` as `mode`, `dest` must be new. */
  copyFile(src: string, dest: string, mode?: number, options?: Abortable): Promise<void>;
  /** Cuts a file to `length` bytes, by default 0, and waits until it can be written again. A larger length fails with `EINVAL`. */
  truncate(path: string, length?: number, options?: Abortable): Promise<void>;
}
