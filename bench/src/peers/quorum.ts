/** One daemon of a group. */
export interface QuorumDaemon {
  readonly pid: number;
  /** host:port of Hadoop RPC. */
  readonly rpc: string;
}

/** A filesystem that writes every change to the disks of a majority of three voters. No process is pinned to a core. */
export interface QuorumCluster {
  readonly name: string;
  /** The namenode that accepts changes. */
  readonly active: QuorumDaemon;
  /** All other members that keep the journal: followers or journal nodes. */
  readonly others: readonly QuorumDaemon[];
  /** The Raft term, which each election raises. Apache's group has none. */
  term?(): Promise<number>;
  stop(): Promise<void>;
}

/** A group of rfs daemons, which also have an HTTP address, as host:port. */
export interface RfsQuorum extends QuorumCluster {
  readonly active: QuorumDaemon & { readonly http: string };
  readonly others: readonly (QuorumDaemon & { readonly http: string })[];
}
