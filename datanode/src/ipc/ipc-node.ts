import type { Reconfiguration } from '@rfs/protocol/reconfiguration';
import type { ServicePolicy } from '@rfs/protocol/users';
import type { Rewriter } from '../compress-dedup/index.js';
import type { ReplicaStore } from '../store/index.js';
import type { AccessControl } from '../transfer/index.js';

/** What the RPC port needs from its datanode. */
export interface IpcNode {
  /** The replicas; null until a namenode has told which namespace it serves. */
  store(): ReplicaStore | null;
  /** Null as long as {@link store} is. */
  rewriter(): Rewriter | null;
  /** Decides who may ask about which block. */
  readonly access: AccessControl;
  /** Decides who may give orders to the datanode. */
  readonly superusers: ServicePolicy;
  /** Decides who may run datanodes. Datanodes ask each other to recover blocks. */
  readonly datanodes: ServicePolicy;
  readonly settings: Reconfiguration;
  /** Reads the list of namenodes again from the configuration. Rejects when that is invalid. */
  refreshNamenodes(): Promise<void>;
  /** How long the datanode has been running. */
  uptimeMs(): number;
  /** Ends the current slice of a long task, so that other work can run. */
  pause(): Promise<void>;
  /** Bytes per second that the balancer may use. */
  balancerBandwidth(): number;
  /**
   * Makes a report due now. Returns false when there is no namenode of that name.
   * @param namenode `host:port` of the only namenode to report to
   */
  triggerReport(incremental: boolean, namenode: string | undefined): boolean;
  /** Stops the datanode after there was time to send the answer. */
  shutDown(forUpgrade: boolean): void;
}
