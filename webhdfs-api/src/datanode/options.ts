import type { Logger } from '@rfs/base/log';
import type { Tracer } from '@rfs/base/tracing';
import type { TokenProto } from '@rfs/protocol/messages';
import type { DfsDataClient } from '../operations/index.js';
import type { ValidationPatterns } from '../parameters/index.js';

/** The user of a request, and the user who really sent it if they act for another one. */
export interface RequestUser {
  readonly user: string;
  readonly realUser: string | undefined;
  /** In a secure cluster: the only credential with which the datanode calls the namenode for the user. */
  readonly token?: TokenProto;
}

/** The file systems that users see. A datanode is a client of them when it serves WebHDFS. */
export interface FileSystemPool {
  /**
   * The file system of a namenode (`host:port` or a nameservice) for a user. The caller must release it when done. It
   * is kept for the next request.
   */
  acquire(authority: string, user: RequestUser): PooledFileSystem;
}

export interface PooledFileSystem {
  readonly files: DfsDataClient;
  /** The highest state id of the namespace that was seen; -1 before the first response. */
  stateId(): number;
  /** Records a state id that the client has seen. Later reads must return at least that state. */
  observeStateId(stateId: number): void;
  release(): void;
}

export interface DatanodeWebOptions {
  readonly fileSystems: FileSystemPool;
  /** The namenode to use when a request names an unknown one: `host:port` or a nameservice. */
  readonly defaultAuthority: string;
  /** Whether the namenode in a request is one of this datanode's namenodes. */
  readonly isOwnNamenode: (authority: string) => boolean | Promise<boolean>;
  /** True when a request must have a delegation token. The namenode checks it. */
  readonly isSecure?: boolean;
  /** The user for requests without a user name (hadoop.http.staticuser.user). */
  readonly staticUser: string;
  /** Patterns for user names and ACL entries. */
  readonly patterns: ValidationPatterns;
  readonly logger: Logger;
  /** Undefined when traces are off. */
  readonly tracer?: Tracer | undefined;
}
