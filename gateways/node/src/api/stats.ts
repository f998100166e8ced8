/** The option that every call has. */
export interface Abortable {
  /** Rejects the call at once with an `AbortError`. A change that has already begun may still be made. */
  readonly signal?: AbortSignal | undefined;
}

/** The kind of an entry. */
export interface EntryKind {
  /** True for a file. */
  isFile(): boolean;
  /** True for a directory. */
  isDirectory(): boolean;
  /** True for a symbolic link. Most clusters allow none, and this client does not follow them. */
  isSymbolicLink(): boolean;
}

/** The status of a file or directory. */
export interface Stats extends EntryKind {
  /** The length in bytes; 0 for a directory. While a file is written, it may lag behind what readers can see. */
  readonly size: number;
  /** The type bits, the sticky bit and the permissions, such as `0o100644`. */
  readonly mode: number;
  /** The name of the owner. HDFS has no `uid`. */
  readonly owner: string;
  /** The name of the group. HDFS has no `gid`. */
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
