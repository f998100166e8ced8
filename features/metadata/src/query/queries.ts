import { Permits } from '@rfs/base/collections';
import type { Clock } from '@rfs/base/env';
import { type Failure, FailureError } from '@rfs/base/failure';
import type { Caller } from '@rfs/namenode/namespace';
import { failure } from '@rfs/protocol/exceptions';
import type { Identity } from '@rfs/protocol/service';
import type { StartExport } from '../export/exports.js';
import { exportCaller } from '../export/job.js';
import { TABLE_NAMES, type TableName } from '../export/tables/table.js';
import { type Answer, shortColumns, snapshotPath } from '../sql/index.js';
import { type ExportFile, openExportFile, writeExport } from './export-file.js';
import { EARLIER, type GivenTable } from './messages.js';
import { refuse, runSandboxed } from './sandbox.js';

/** rfs.query.* */
export interface QuerySettings {
  readonly enabled: boolean;
  readonly memoryBytes: number;
  readonly timeoutMs: number;
}

export interface QueryDeps {
  readonly clock: Clock;
  readonly startExport: StartExport;
  readonly querySettings: QuerySettings;
}

export interface Query {
  readonly sql: string;
  /** The tables have what is at and below this path. */
  readonly path: string;
  /** The snapshot of `path` whose files are the table `earlier`; empty if there is none. */
  readonly snapshot: string;
  /** The identity on whose behalf other nameservices are queried. */
  readonly identity?: Identity;
}

export interface QueryAnswer extends Answer {
  /** True if there are more rows than {@link MAX_QUERY_ROWS}. */
  readonly truncated: boolean;
}

export const MAX_QUERY_ROWS = 1000;
/** The limit on the total size of one query's temporary files. */
const MAX_EXPORT_BYTES = 1024 ** 3;

/**
 * Runs SQL over the namespace (docs/explanation/decisions/clients/queries-and-flight.md#sql-queries). The SQL runs in
 * another process, which gets nothing but exports that were made with the permissions of the caller.
 */
export class Queries {
  private readonly deps: QueryDeps;
  private readonly permits = new Permits({ what: 'running queries', max: 2, maxPerUser: 1 });

  constructor(deps: QueryDeps) {
    this.deps = deps;
  }

  /** @param unwanted cancels the query when it is aborted */
  async answer(caller: Caller, query: Query, unwanted: AbortSignal): Promise<QueryAnswer | Failure> {
    const { enabled, timeoutMs } = this.deps.querySettings;
    if (!enabled) {
      return failure(
        'AccessControlException',
        'Queries are disabled on this namenode (rfs.query.enabled). Use "rfs meta query"',
      );
    }
    const full = this.permits.acquire(caller.user);
    if (full !== undefined) return failure('RetriableException', full);
    const late = new AbortController();
    const timer = this.deps.clock.setTimer(timeoutMs, () => late.abort());
    const signal = AbortSignal.any([unwanted, late.signal]);
    const files: ExportFile[] = [];
    try {
      return await this.run(caller, query, files, signal);
    } catch (error) {
      if (error instanceof FailureError) return error.failure;
      if (!signal.aborted) return failure('IOException', `The query failed: ${(error as Error).message}`);
      const next = 'Choose a deeper path, or use "rfs meta query"';
      return failure(
        'IOException',
        `The query was stopped. Its time limit is ${timeoutMs / 1000} s (rfs.query.timeout). ${next}`,
      );
    } finally {
      timer.cancel();
      this.permits.release(caller.user);
      await Promise.all(files.map((file) => file.close()));
    }
  }

  /** @param files gets the files that it opens */
  private async run(caller: Caller, query: Query, files: ExportFile[], signal: AbortSignal): Promise<QueryAnswer> {
    const { memoryBytes, timeoutMs } = this.deps.querySettings;
    const task = { sql: query.sql, snapshot: query.snapshot, memoryBytes, timeoutMs, maxRows: MAX_QUERY_ROWS + 1 };
    const { needs: tables } = await runSandboxed<{ needs: readonly GivenTable[] }>(task, [], signal);
    let roomBytes = MAX_EXPORT_BYTES;
    for (const table of tables) {
      const request = exportFor(caller, query, table);
      const file = await openExportFile();
      files.push(file);
      roomBytes -= await writeExport(
        file,
        (listener) => this.deps.startExport(request, listener, query.identity),
        roomBytes,
        signal,
      );
    }
    const descriptors = files.map(({ fd }) => fd);
    const { columns, rows } = await runSandboxed<Answer>({ ...task, tables }, descriptors, signal);
    return { columns, rows: rows.slice(0, MAX_QUERY_ROWS), truncated: rows.length > MAX_QUERY_ROWS };
  }
}

function exportFor(caller: Caller, { path, snapshot }: Query, { name, hasNames }: GivenTable) {
  const isEarlier = name === EARLIER;
  const table = (isEarlier ? 'files' : name) as TableName;
  if (!TABLE_NAMES.includes(table)) refuse(`There is no table ${name}`);
  if (isEarlier && snapshot === '') refuse(`The table ${EARLIER} needs the name of a snapshot of ${path}`);
  return {
    ...exportCaller(caller),
    ...{ table, format: 'parquet' as const, rows: true },
    path: isEarlier ? snapshotPath(path, snapshot) : path,
    columns: hasNames || isEarlier ? undefined : shortColumns(table),
  };
}
