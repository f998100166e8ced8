import type { Reconfiguration } from '@rfs/protocol/reconfiguration';
import type { ServicePolicy } from '@rfs/protocol/users';
import type { CompressDedupRewriter } from '../compress-dedup/index.js';
import type { Block, ReplicaStore } from '../store/index.js';
import type { BlockAccessControl } from '../transfer/index.js';

/** The dependencies of the datanode's RPC server. */
export interface IpcDeps {
  /** The replica store; null until the handshake with a namenode has identified the namespace. */
  store(): ReplicaStore | null;
  /** Null as long as {@link store} is. */
  rewriter(): CompressDedupRewriter | null;
  /** Authorizes access to blocks. */
  readonly access: BlockAccessControl;
  /** Authorizes administrative commands. */
  readonly superusers: ServicePolicy;
  /** Who may use `dfsadmin -reconfig`. */
  readonly reconfigurers: ServicePolicy;
  /** Authorizes calls from other datanodes, which are made for block recovery. */
  readonly datanodes: ServicePolicy;
  readonly settings: Reconfiguration;
  /** True if a namenode confirms that no other datanode has more bytes than this replica. */
  isLongestReplica(replica: Block): Promise<boolean>;
  /** Reads the list of namenodes again from the configuration. Rejects when that is invalid. */
  refreshNamenodes(): Promise<void>;
  /** How long the datanode has been running. */
  uptimeMs(): number;
  /** Yields to the event loop during a long task. */
  pause(): Promise<void>;
  /** Bytes per second that the balancer may use. */
  balancerBandwidth(): number;
  /**
   * Triggers a block report. Returns false when there is no namenode of that name.
   * @param namenode `host:port` of the only namenode to report to
   */
  triggerReport(incremental: boolean, namenode: string | undefined): boolean;
  /** Shuts the datanode down after a delay that allows the response to be sent. */
  shutDown(forUpgrade: boolean): void;
}
