/** The option that every call has. */
export interface Abortable {
  /** Rejects the call at once with an `AbortError`. No request of the call is sent after that, but one that was already sent may still take effect. */
  readonly signal?: AbortSignal | undefined;
}

/** Permissions, as a number or as a string of octal digits. */
export type Mode = number | string;

/** The kind of an entry. */
export interface EntryKind {
  /** True for a file. */
  isFile(): boolean;
  /** True for a directory. */
  isDirectory(): boolean;
  /** True for a symbolic link. Most clusters allow none, and only `stat`, `realpath` and `cp` follow them. */
  isSymbolicLink(): boolean;
  /** Always false. */
  isBlockDevice(): boolean;
  /** Always false. */
  isCharacterDevice(): boolean;
  /** Always false. */
  isFIFO(): boolean;
  /** Always false. */
  isSocket(): boolean;
}

/** The status of a file or directory. */
export interface Stats extends EntryKind {
  /** The length in bytes; 0 for a directory. While a file is written, it may lag behind what readers can see. */
  readonly size: number;
  /** The type bits, the sticky bit and the permissions, such as `0o100644`. */
  readonly mode: number;
  /** The name of the owner. */
  readonly owner: string;
  /** The name of the group. */
  readonly group: string;
  /** The inode id. */
  readonly ino: number;
  /** The time of the last change. A write counts when its file is closed. */
  readonly mtime: Date;
  /** `mtime` in ms since 1970. */
  readonly mtimeMs: number;
  /** The time of the last access. By default HDFS updates it once an hour. */
  readonly atime: Date;
  /** `atime` in ms since 1970. */
  readonly atimeMs: number;
  /** The same as `mtime`. HDFS does not record when attributes change. */
  readonly ctime: Date;
  /** The same as `mtimeMs`. */
  readonly ctimeMs: number;
  /** Always the beginning of 1970. */
  readonly birthtime: Date;
  /** Always 0. */
  readonly birthtimeMs: number;
  /** Always 0. See `owner`. */
  readonly uid: number;
  /** Always 0. See `group`. */
  readonly gid: number;
  /** Always 0. */
  readonly dev: number;
  /** Always 0. */
  readonly rdev: number;
  /** Always 1. */
  readonly nlink: number;
  /** Always 65,536: a good size for a buffer. See `blockSize`. */
  readonly blksize: number;
  /** `size` in units of 512 bytes, rounded up. */
  readonly blocks: number;
  /** The block size in bytes; 0 for a directory. */
  readonly blockSize: number;
  /** The wanted number of replicas; 0 for a directory. */
  readonly replication: number;
  /** True when the entry has more ACL entries than its mode shows. */
  readonly hasAcl: boolean;
  /** True in an encryption zone. The client encrypts and decrypts by itself. */
  readonly encrypted: boolean;
  /** True when an erasure coding policy applies. */
  readonly erasureCoded: boolean;
}
