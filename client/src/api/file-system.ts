import type { constants } from 'node:fs';
import type { AttributeCalls } from './attributes.js';
import type { BlockCalls } from './blocks.js';
import type { DirectoryCalls } from './directories.js';
import type { EventCalls } from './events.js';
import type { FileCalls } from './files.js';
import type { LinkCalls } from './links.js';
import type { SnapshotCalls } from './snapshots.js';
import type { Abortable } from './stats.js';

/** The options of `connect`. */
export interface ConnectOptions extends Abortable {
  /** The directory with `core-site.xml` and `hdfs-site.xml`. By default `HADOOP_CONF_DIR`; without that, no files are read. */
  readonly confDir?: string | undefined;
  /** Hadoop's settings, which override those of the files: `{ 'dfs.replication': 2 }`. */
  readonly config?: Readonly<Record<string, string | number | boolean>> | undefined;
  /**
   * The user in an insecure cluster. By default `HADOOP_USER_NAME`, or the user of this process. A token or a ticket names
   * its own user, and another one is refused.
   */
  readonly user?: string | undefined;
  /** Logs in with the key of a Kerberos principal, instead of a token or the tickets of `kinit`. New tickets are fetched in time. */
  readonly keytab?: { readonly principal: string; readonly path: string } | undefined;
  /**
   * Replaces `process.env` for `HADOOP_CONF_DIR`, `HADOOP_USER_NAME`, `HADOOP_TOKEN_FILE_LOCATION` and `RFS_TLS_DIRECTORY`.
   * The Kerberos library always reads `KRB5_CONFIG` and `KRB5CCNAME` from the process.
   */
  readonly env?: Readonly<Record<string, string | undefined>> | undefined;
}

/**
 * A connection to one HDFS file system. Any number of calls may run at the same time. A path is absolute, relative to
 * `homedir`, or begins with `url`. The methods need no `this`, so they can be passed around alone. For libraries that
 * were written for `node:fs`, its methods that take a callback also do so here, except for `open` and `watch`.
 */
export interface FileSystem
  extends FileCalls,
    DirectoryCalls,
    AttributeCalls,
    LinkCalls,
    BlockCalls,
    SnapshotCalls,
    EventCalls,
    AsyncDisposable {
  /** The constants of `node:fs`. */
  readonly constants: typeof constants;
  /** The same methods, for libraries that use `fs.promises`. */
  readonly promises: Omit<FileSystem, 'promises'>;
  /** `hdfs://host:port` or `hdfs://nameservice`. */
  readonly url: string;
  /** The user in whose name the calls are made. */
  readonly user: string;
  /** The user's home directory, such as `/user/alice`. It need not exist. */
  readonly homedir: string;
  /**
   * Waits for the running calls, completes the files that are still open for writing, and closes the connections. Rejects if
   * such a file cannot be completed, or if a source is still piped into it. Later calls fail with `EBADF`. `await using` calls it.
   */
  close(): Promise<void>;
}
