import type { Answer } from '../sql/index.js';

/** The table with the files of a snapshot. */
export const EARLIER = 'earlier';

/** A table that the process gets as an open Parquet file. */
export interface GivenTable {
  readonly name: string;
  /** Whether it has the columns with the names of files. */
  readonly hasNames: boolean;
}

/** What the process of a query reads from its standard input. */
export interface Task {
  readonly sql: string;
  readonly memoryBytes: number;
  /** A second after this time, the process ends even if the namenode is gone. */
  readonly timeoutMs: number;
  /** The name of the snapshot in {@link EARLIER}; empty if there is none. */
  readonly snapshot: string;
  /**
   * The tables' file descriptors follow standard error, in this order. If absent, the process only reports which tables
   * it needs.
   */
  readonly tables?: readonly GivenTable[];
  readonly maxRows: number;
}

/** What the query process writes to its standard output. */
export type Outcome = { readonly needs: readonly GivenTable[] } | Answer | { readonly error: string };
