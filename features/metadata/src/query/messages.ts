import type { SqlResult } from '../sql/index.js';

/** The table with the files of a snapshot. */
export const SNAPSHOT_TABLE_NAME = 'earlier';

/** A table that the process gets as an open Parquet file. */
export interface QueryInputTable {
  readonly name: string;
  /** Whether it has the columns with the names of files. */
  readonly hasNames: boolean;
}

/** What the process of a query reads from its standard input. */
export interface QueryProcessInput {
  readonly sql: string;
  readonly memoryBytes: number;
  /** A second after this time, the process ends even if the namenode is gone. */
  readonly timeoutMs: number;
  /** The name of the snapshot in {@link SNAPSHOT_TABLE_NAME}; empty if there is none. */
  readonly snapshot: string;
  /**
   * The tables' file descriptors follow standard error, in this order. If absent, the process only reports which tables
   * it needs.
   */
  readonly tables?: readonly QueryInputTable[];
  readonly maxRows: number;
}

/** What the query process writes to its standard output. */
export type QueryProcessOutput =
  { readonly needs: readonly QueryInputTable[] } | SqlResult | { readonly error: string };
