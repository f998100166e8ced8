import type { Random } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import type { Tracer } from '@rfs/base/tracing';
import type { HttpAuthenticator } from '@rfs/protocol/http';
import type { ClientService } from '@rfs/protocol/service';
import type { RequestDefaults } from '../operations/index.js';
import type { ValidationPatterns } from '../parameters/index.js';

/** A datanode to which clients may be redirected: it is alive and in service. */
export interface RedirectDatanode {
  readonly uuid: string;
  /** The host name that it reports (dfs.datanode.hostname). */
  readonly hostName: string;
  /** True when the operator has set that name; otherwise it is the name of the machine. */
  readonly hostNameConfigured?: boolean | undefined;
  readonly ipAddress: string;
  readonly transferPort: number;
  /** The ports of its HTTP server; 0 for one that it does not have. */
  readonly infoPort: number;
  readonly infoSecurePort: number;
}

/** The datanodes that the namenode's block manager knows. */
export interface DatanodeChooser {
  /**
   * The best datanode for a client, among those in service for which `accepts` is true.
   * @param locations the uuids of the datanodes with the first block that the client needs, the nearest first
   */
  choose(
    clientAddress: string,
    locations: readonly string[],
    accepts: (node: RedirectDatanode) => boolean,
  ): RedirectDatanode | undefined;
}

export interface NamenodeWebOptions {
  readonly service: ClientService;
  readonly datanodes: DatanodeChooser;
  /**
   * The value of namenoderpcaddress for datanodes: host:port of this namenode. Datanodes find the other namenodes from
   * it.
   */
  readonly rpcAddress: () => string;
  readonly random: Random;
  readonly logger: Logger;
  /** Runs `action` at the end of this event-loop iteration, or of the next one if this one is at its end. */
  readonly defer: (action: () => void) => void;
  /** Undefined when traces are off. */
  readonly tracer?: Tracer | undefined;
  readonly defaults: RequestDefaults;
  readonly authenticator: HttpAuthenticator;
  /** Patterns for user names and ACL entries. */
  readonly patterns: ValidationPatterns;
  /** OpenAPI descriptions of other paths of this server, so that one document describes everything. */
  readonly otherPaths?: Readonly<Record<string, object>>;
  /** Redirects name every datanode by its host name, as Apache's do (dfs.client.use.datanode.hostname). */
  readonly alwaysByHostName?: boolean;
}
