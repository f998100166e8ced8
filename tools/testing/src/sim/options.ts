/**
 * The parts of a simulated cluster, and the faults that happen in it. `drawSimPlan` draws those that are not set.
 */
export interface SimOptions {
  readonly seed: number | string;
  /**
   * Number of events during which faults happen. The time after that, in which the cluster recovers, does not count.
   */
  readonly events?: number;
  /** True for the product's datanodes and clients, false for models of them. */
  readonly real?: boolean;
  /** Instead of a cluster, the store of one datanode starts this often, and an operator makes mistakes with its directories. */
  readonly starts?: number;
  /** More than one make a federation. It has no zones, no caching and no upgrade. */
  readonly nameservices?: number;
  readonly voters?: number;
  /** How many of the voters are journal nodes. */
  readonly journalNodes?: number;
  /** In place of those two: the group has so many namenodes, and one more journal node. */
  readonly namenodes?: number;
  /** The cluster begins with one namenode, and the others join later. */
  readonly beginsAlone?: boolean;
  /** If true, whole disks may be lost and journals damaged, on one machine at a time. */
  readonly losesDisks?: boolean;
  /** Without datanodes, files stay empty. */
  readonly datanodes?: number;
  /** The number of racks that the datanodes are spread over. */
  readonly racks?: number;
  /** Clients make snapshots. Then they set no quotas in bytes, except in runs without datanodes. */
  readonly snapshots?: boolean;
  /** Clients make encryption zones. */
  readonly zones?: boolean;
  /** Clients make cache directives. Not with `groups`. */
  readonly caches?: boolean;
  /** rfs.delete.retention is set, and clients undelete. */
  readonly retains?: boolean;
  /** The operator sets, changes and removes access policies. Then nothing is retained. Not drawn from the seed. */
  readonly policies?: boolean;
  /** Most files are erasure-coded, with five internal blocks. Then there are no quotas in bytes. Not drawn from the seed. */
  readonly groups?: boolean;
  /** Blocks are placed by consistent hashing. Not drawn from the seed. */
  readonly ring?: boolean;
  /** The namespace is in a remote store. Not drawn from the seed. */
  readonly remote?: boolean;
  /** Namenodes take backups, and each is restored and checked. Not drawn from the seed. */
  readonly backups?: boolean;
  /** The members begin with an older release, and the operator installs the new one on one machine after another. */
  readonly upgrades?: boolean;
  /** The number of worker threads of each namenode, which serve its frequent reads. */
  readonly workers?: number;
  readonly clients?: number;
  /** Average pause of a client between two jobs, in ms. */
  readonly thinkMs?: number;
  /** Average time between two faults, in ms; 0 for no faults. */
  readonly faultMs?: number;
}

/** The result of a run. */
export interface SimReport {
  readonly seed: number | string;
  readonly events: number;
  readonly simulatedMs: number;
  /** Two runs have the same value exactly when the same things happened in them. */
  readonly trace: number;
  /** What the run has done, by names such as `blocks written`. */
  readonly counts: Readonly<Record<string, number>>;
  /** The error that was found; undefined for a good run. */
  readonly violation: { readonly check: string; readonly message: string; readonly atEvent: number } | undefined;
}
