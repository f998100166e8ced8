import type { DirectoryLock } from '@rfs/base/disk';

/** `error` is null when all bytes were read or the file ended. */
export type ReadDone = (error: Error | null, bytesRead: number) => void;
export type WriteDone = (error: Error | null) => void;

/** The client of all work that the datanode does by itself or for another datanode. */
export const BACKGROUND = '';

/** A write to a second file on the same disk. That file must stay open until the first one is closed. */
export interface NextWrite {
  readonly descriptor: number;
  readonly pieces: readonly Uint8Array[];
  readonly position: number;
}

/**
 * An open block or checksum file. Operations run on other threads. Operations on the same position keep their order if
 * each waits for the one before. `client` says for whom an operation is, by default BACKGROUND. Clients take turns at a disk.
 */
export interface BlockFile {
  /** For system calls that take two files, or a file and a socket. */
  readonly descriptor: number;
  /** Reads from `position` until `into` is full or the file ends. */
  read(into: Uint8Array, position: number, done: ReadDone, client?: string): void;
  /**
   * Reads from `position` as far as the data is in the page cache, without another thread. Returns the number of bytes,
   * which is 0 when the system cannot tell.
   */
  readCached(into: Uint8Array, position: number): number;
  /**
   * Writes the pieces one after another, starting at `position`. Done when they are in the page cache.
   * @param next is written after that, and before `done`. It costs less than a call of its own
   */
  write(pieces: readonly Uint8Array[], position: number, done: WriteDone, next?: NextWrite, client?: string): void;
  /** fdatasync. */
  sync(done: WriteDone, client?: string): void;
  truncate(lengthBytes: number): Promise<void>;
  sizeBytes(): Promise<number>;
  /** Call this only after all operations have ended. Resolves when no operation can change the file any more. */
  close(): Promise<void>;
}

/** The bytes of a replica, however they lie on disk. */
export interface ContentFile extends Pick<BlockFile, 'read' | 'readCached' | 'close'> {
  /** Null when the file is compressed, so that nobody else can take the bytes from it. */
  readonly descriptor: number | null;
}

export interface FileStats {
  readonly sizeBytes: number;
  /** The number of hard links. */
  readonly links: number;
  readonly modifiedMs: number;
}

export interface FileSystemSpace {
  readonly totalBytes: number;
  /** Unused space. Where some space is reserved for root, this is more than `availableBytes`. */
  readonly freeBytes: number;
  /** The space that an ordinary user may still use. */
  readonly availableBytes: number;
}

/** How to open a file. `create` empties an existing file, which can only be left from a crash. */
export type OpenMode = 'read' | 'update' | 'create';

/** The file system for a datanode's volumes. No method blocks the event loop. Errors are Node's, with a `code`. */
export interface FileSystem {
  /**
   * Calls `action` after all data that has arrived by now was handled, so that it can be written to disk in one write.
   */
  endOfTurn(action: () => void): void;
  open(path: string, mode: OpenMode): Promise<BlockFile>;
  /** The names in `directory`, in no particular order. A missing directory has none. */
  list(directory: string): Promise<string[]>;
  /**
   * Creates `directory` and its parents if they do not exist.
   * @param mode the mode of `directory`, which is set even if it existed
   */
  makeDirectory(directory: string, mode?: number): Promise<void>;
  rename(from: string, to: string): Promise<void>;
  /** Returns false when the file did not exist. */
  remove(path: string): Promise<boolean>;
  /** Removes a directory with its content. */
  removeTree(directory: string): Promise<void>;
  /** Null when the file does not exist. */
  sizeBytes(path: string): Promise<number | null>;
  /** About many files in one directory; null for each that does not exist. */
  stats(paths: readonly string[]): Promise<(FileStats | null)[]>;
  /** The number of hard links to the file's content. */
  linkCount(path: string): Promise<number>;
  /** Equal for two paths exactly when they name one file (device and inode). Null when the file does not exist. */
  fileId(path: string): Promise<string | null>;
  /** Creates a hard link. `to` must not exist. */
  link(from: string, to: string): Promise<void>;
  /** Copies a file within a disk. */
  copy(from: string, to: string): Promise<void>;
  /** Sets the sticky bit of a file. The system ignores it. */
  setSticky(path: string): Promise<void>;
  isSticky(path: string): Promise<boolean>;
  /** Null when the file does not exist. */
  readAll(path: string): Promise<Buffer | null>;
  /** Replaces the content of `path` atomically and syncs it. */
  replace(path: string, content: Uint8Array | string): Promise<void>;
  syncDirectory(directory: string): Promise<void>;
  space(directory: string): Promise<FileSystemSpace>;
  /** False while the disk with the directory does not answer. */
  answers(directory: string): boolean;
  /** Must be called before a data directory is used that was not there at the start, or whose disk was replaced. */
  addDisk?(directory: string): void;
  /** Takes the lock file at `path`. Throws when it is held, also by this process. */
  lock(path: string): Promise<DirectoryLock>;
  /** A text that changes only when the machine restarts; undefined where the system does not provide it. */
  bootId(): Promise<string | undefined>;
  /** How many files and sockets this process may have open; undefined where the system does not tell. */
  descriptorLimit(): Promise<number | undefined>;
}
