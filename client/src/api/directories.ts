import type { Abortable, EntryKind, Mode, Stats } from './stats.js';

/** The methods of a `FileSystem` for directories and names. */
export interface DirectoryCalls {
  /**
   * Creates a directory. With `recursive` it also creates the parents, returns the first directory that was missing, and accepts
   * an existing one. Without `recursive`, only one of several callers succeeds. Apache HDFS cannot guarantee that: for a lock there, create a file with `wx`.
   */
  mkdir(
    path: string,
    options?: Mode | (Abortable & { recursive?: boolean | undefined; mode?: Mode | undefined }),
  ): Promise<string | undefined>;
  /** Creates a directory whose path is `prefix` and random characters, with the mode `0o700`. Returns that path. */
  mkdtemp(prefix: string, options?: BufferEncoding | NameOptions<BufferEncoding>): Promise<string>;
  /** The names in a directory in the order of their bytes, or its entries with `withFileTypes`. */
  readdir(
    path: string,
    options?: BufferEncoding | (ListOptions & NameOptions<BufferEncoding> & { withFileTypes?: false }),
  ): Promise<string[]>;
  readdir(
    path: string,
    options: 'buffer' | (ListOptions & NameOptions<'buffer'> & { withFileTypes?: false }),
  ): Promise<Buffer[]>;
  readdir(path: string, options: ListOptions & { withFileTypes: true }): Promise<Dirent[]>;
  /** Lists a directory of any size, page by page. The result can be awaited first, or be used in `for await` directly. */
  opendir(path: string, options?: ListOptions): Promise<Dir> & AsyncIterable<Dirent>;
  /** Moves a file or directory atomically. It replaces a file or an empty directory at `newPath`. */
  rename(oldPath: string, newPath: string, options?: Abortable): Promise<void>;
  /** Copies a file, or with `recursive` a directory, through this process. It copies modes, and creates the parents of `dest`. It fills a new directory with 16 files at a time. */
  cp(src: string, dest: string, options?: CopyOptions): Promise<void>;
  /** Deletes a file, or with `recursive` a whole directory in one atomic step. With `force` a missing path is no error. No trash is used. */
  rm(path: string, options?: Abortable & { recursive?: boolean; force?: boolean }): Promise<void>;
  /** Deletes an empty directory. */
  rmdir(path: string, options?: Abortable): Promise<void>;
  /** Deletes a file. */
  unlink(path: string, options?: Abortable): Promise<void>;
}

/** The options of `readdir` and `opendir`. */
export interface ListOptions extends Abortable {
  /** Also lists all that is below, each directory before its entries. `readdir` then gives relative paths. */
  readonly recursive?: boolean | undefined;
}

/** The options of a call that returns names. HDFS stores them as UTF-8. */
export interface NameOptions<Encoding = BufferEncoding | 'buffer'> extends Abortable {
  /** The encoding of the result. By default `utf8`. */
  readonly encoding?: Encoding | null | undefined;
}

/** The options of `cp`. */
export interface CopyOptions extends Abortable {
  /** Also copies directories. */
  readonly recursive?: boolean | undefined;
  /** Replaces existing files. By default true. */
  readonly force?: boolean | undefined;
  /** With `force: false`, an existing file fails with `EEXIST` instead of being skipped. */
  readonly errorOnExist?: boolean | undefined;
  /** Returns false for a file or a whole directory that is to be skipped. */
  readonly filter?: ((src: string, dest: string) => boolean | Promise<boolean>) | undefined;
  /** Copies the times of files. */
  readonly preserveTimestamps?: boolean | undefined;
  /** As for `copyFile`. */
  readonly mode?: number | undefined;
  /** Copies what a symbolic link leads to, instead of the link. */
  readonly dereference?: boolean | undefined;
  /** Keeps the relative target of a symbolic link, instead of making it absolute. */
  readonly verbatimSymlinks?: boolean | undefined;
}

/** A directory that is being listed. It holds nothing at the namenode. */
export interface Dir extends AsyncIterable<Dirent>, AsyncDisposable {
  /** The path as the caller gave it. */
  readonly path: string;
  /** The next entry; null after the last one. */
  read(): Promise<Dirent | null>;
  /** Ends the listing. */
  close(): Promise<void>;
}

/** An entry of a directory. */
export interface Dirent extends EntryKind {
  /** The last component of its path. */
  readonly name: string;
  /** The absolute path of its directory. */
  readonly parentPath: string;
  /** Its status. HDFS sends it with the listing, so it needs no further call. */
  readonly stats: Stats;
}
