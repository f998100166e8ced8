import type { Abortable, EntryKind, Stats } from './stats.js';

/** The methods of a `FileSystem` for directories and names. */
export interface DirectoryCalls {
  /**
   * Creates a directory. With `recursive` it also creates the parents, and an existing directory is no error. HDFS does not say
   * who has created a directory, so two callers at the same time may both succeed. For a lock, create a file with `wx`.
   */
  mkdir(path: string, options?: Abortable & { recursive?: boolean; mode?: number }): Promise<void>;
  /** Creates a directory whose path is `prefix` and random characters, with the mode `0o700`. Returns that path. */
  mkdtemp(prefix: string, options?: Abortable): Promise<string>;
  /** The names in a directory in the order of their bytes, or its entries with `withFileTypes`. */
  readdir(path: string, options?: ListOptions & { withFileTypes?: false }): Promise<string[]>;
  readdir(path: string, options: ListOptions & { withFileTypes: true }): Promise<Dirent[]>;
  /** Lists a directory of any size, page by page. The result can be awaited first, or be used in `for await` directly. */
  opendir(path: string, options?: ListOptions): Promise<Dir> & AsyncIterable<Dirent>;
  /** Moves a file or directory atomically. It replaces a file or an empty directory at `newPath`. */
  rename(oldPath: string, newPath: string, options?: Abortable): Promise<void>;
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
