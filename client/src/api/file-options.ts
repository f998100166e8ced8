import type { Abortable, Mode } from './stats.js';

/**
 * How a file is opened for writing. `w` replaces it, and `a` appends to it; both create a missing file. With `x` the call
 * fails with `EEXIST` if the path exists. HDFS cannot change written bytes, so flags with `+` fail with `ENOTSUP`.
 * The same flags can be given as numbers, made of `constants`.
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
  /** The permissions of a new file, before `fs.permissions.umask-mode` is applied. By default `0o666`. A file that is replaced keeps its own. */
  readonly mode?: Mode | undefined;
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
  readonly flags?: WriteFlag | number | undefined;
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
  /** The stream of a handle closes the handle at its end. By default true. */
  readonly autoClose?: boolean | undefined;
  /** How many bytes the stream buffers. */
  readonly highWaterMark?: number | undefined;
}
