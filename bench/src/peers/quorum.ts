/** One daemon of a group. */
export interface Daemon {
  readonly pid: number;
  /** host:port of Hadoop RPC. */
  readonly rpc: string;
}

/** A filesystem that writes every change to the disks of a majority of three voters. No process is pinned to a core. */
export interface Quorum {
  readonly name: string;
  /** The namenode that accepts changes. */
  readonly active: Daemon;
  /** All other members that keep the journal: followers or journal nodes. */
  readonly others: readonly Daemon[];
  /** The Raft term, which each election raises. Apache's group has none. */
  term?(): Promise<number>;
  stop(): Promise<void>;
}

/** A group of rfs daemons, which also have an HTTP address, as host:port. */
export interface RfsQuorum extends Quorum {
  readonly active: Daemon & { readonly http: string };
  readonly others: readonly (Daemon & { readonly http: string })[];
}
