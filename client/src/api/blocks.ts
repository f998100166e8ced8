import type { Abortable } from './stats.js';

/** The methods of a `FileSystem` for blocks, leases and space. */
export interface BlockCalls {
  /** The blocks of a file, or those with bytes from `start` to `end`, which is included. A scheduler can run its tasks near them. */
  blockLocations(path: string, options?: Abortable & { start?: number; end?: number }): Promise<BlockLocation[]>;
  /** Sets the wanted number of replicas of a file. The cluster adds or removes them in the background. */
  setReplication(path: string, replication: number, options?: Abortable): Promise<void>;
  /** Moves the blocks of `sources` to the end of the file `path`, and deletes the sources. All must be in one directory. */
  concat(path: string, sources: readonly string[], options?: Abortable): Promise<void>;
  /** The checksum of a closed file, as `hdfs dfs -checksum` prints it. The datanodes compute it. `dfs.checksum.combine.mode` chooses its kind. */
  checksum(path: string, options?: Abortable): Promise<Checksum>;
  /** Takes a file away from its writer, for example a dead one, and waits until it is closed. It keeps all flushed bytes. */
  recoverLease(path: string, options?: Abortable): Promise<void>;
  /** The totals and quotas of a file, or of a directory with all that is below it. */
  contentSummary(path: string, options?: Abortable): Promise<ContentSummary>;
  /** The space of the whole cluster. */
  statfs(path: string, options?: Abortable): Promise<StatsFs>;
}

/** A block, or a block group of an erasure-coded file. */
export interface BlockLocation {
  /** The position of its first byte in the file. */
  readonly offset: number;
  /** Its length in bytes. */
  readonly length: number;
  /** The datanodes that have it, the nearest first. `port` is the data port, and `rack` a path such as `/default-rack`. */
  readonly datanodes: readonly { host: string; address: string; port: number; rack: string }[];
  /** True when all its replicas are corrupt. */
  readonly corrupt: boolean;
}

/** The checksum of a file. */
export interface Checksum {
  /** Such as `MD5-of-0MD5-of-512CRC32C` or `COMPOSITE-CRC32C`. */
  readonly algorithm: string;
  /** The checksum in hexadecimal digits. */
  readonly hex: string;
}

/** The totals of a tree. */
export interface ContentSummary {
  /** The bytes of all files. */
  readonly size: number;
  /** The bytes that they take on the datanodes, with replicas and parity. */
  readonly spaceConsumed: number;
  /** The number of files. */
  readonly fileCount: number;
  /** The number of directories, with the top one. */
  readonly directoryCount: number;
  /** The limit for the number of files and directories, if one is set. */
  readonly quota: number | undefined;
  /** The limit for `spaceConsumed`, if one is set. */
  readonly spaceQuota: number | undefined;
}

/** The raw space of all datanodes. Each replica counts. */
export interface StatsFs {
  /** The unit of the other fields in bytes. It is always 1. */
  readonly bsize: number;
  /** The capacity. */
  readonly blocks: number;
  /** The capacity that HDFS does not use. Other programs may use a part of it. */
  readonly bfree: number;
  /** What remains for HDFS. */
  readonly bavail: number;
}
