import { PerUserPermits } from '@rfs/base/collections';
import type { Clock } from '@rfs/base/env';
import { type Failure, FailureError } from '@rfs/base/failure';
import type { Caller } from '@rfs/namenode/namespace';
import { failure } from '@rfs/protocol/exceptions';
import type { Identity } from '@rfs/protocol/service';
import type { StartExport } from '../export/exports.js';
import { toExportThreadCaller } from '../export/job.js';
import { TABLE_NAMES, type TableName } from '../export/tables/table.js';
import { columnsWithoutFileNames, type SqlResult, snapshotPath } from '../sql/index.js';
import { openTempExportFile, type TempExportFile, writeExportToFile } from './export-file.js';
import { QueryMemory } from './memory.js';
import { type QueryInputTable, SNAPSHOT_TABLE_NAME } from './messages.js';
import { runQueryInSandbox, throwQueryRefusal } from './sandbox.js';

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
  /** How many more bytes the namenode and its children can use. */
  readonly memoryHeadroom: () => number;
}

export interface SqlQueryRequest {
  readonly sql: string;
  /** The tables have what is at and below this path. */
  readonly path: string;
  /** The snapshot of `path` whose files are the table `earlier`; empty if there is none. */
  readonly snapshot: string;
  /** The identity on whose behalf other nameservices are queried. */
  readonly identity?: Identity;
}

export interface SqlQueryResponse extends SqlResult {
  /** True if there are more rows than {@link MAX_QUERY_ROWS}. */
  readonly truncated: boolean;
}

export const MAX_QUERY_ROWS = 1000;
/** The limit on the total size of one query's temporary files. */
const MAX_EXPORT_BYTES = 1024 ** 3;

/**
 * Runs SQL over the namespace (docs/contributing/features.md#sql-queries). The SQL runs in
 * another process, which gets nothing but exports that were made with the permissions of the caller.
 */
export class SqlQueryService {
  private readonly deps: QueryDeps;
  private readonly memory: QueryMemory;
  private readonly permits = new PerUserPermits({ what: 'running queries', max: 2, maxPerUser: 1 });

  constructor(deps: QueryDeps) {
    this.deps = deps;
    this.memory = new QueryMemory(deps.clock, deps.memoryHeadroom);
  }

  /** @param unwanted cancels the query when it is aborted */
  async execute(caller: Caller, query: SqlQueryRequest, unwanted: AbortSignal): Promise<SqlQueryResponse | Failure> {
    const { enabled, timeoutMs } = this.deps.querySettings;
    if (!enabled) {
      return failure(
        'AccessControlException',
        'Queries are disabled on this namenode (rfs.query.enabled). Use "rfs meta query"',
      );
    }
    const full = this.permits.acquire(caller.user);
    if (full !== undefined) return failure('RetriableException', full);
    const overLimit = new AbortController();
    const timer = this.deps.clock.setTimer(timeoutMs, () => overLimit.abort());
    const watch = this.memory.watch(overLimit);
    const signal = AbortSignal.any([unwanted, overLimit.signal]);
    const files: TempExportFile[] = [];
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
      watch.stop();
      this.permits.release(caller.user);
      await Promise.all(files.map((file) => file.close()));
    }
  }

  /** @param files gets the files that it opens */
  private async run(
    caller: Caller,
    query: SqlQueryRequest,
    files: TempExportFile[],
    signal: AbortSignal,
  ): Promise<SqlQueryResponse> {
    const { memoryBytes, timeoutMs } = this.deps.querySettings;
    const task = { sql: query.sql, snapshot: query.snapshot, timeoutMs, maxRows: MAX_QUERY_ROWS + 1 };
    const { needs: tables } = await this.memory.withLimit(memoryBytes, (limit) =>
      runQueryInSandbox<{ needs: readonly QueryInputTable[] }>({ ...task, memoryBytes: limit }, [], signal),
    );
    let roomBytes = MAX_EXPORT_BYTES;
    for (const table of tables) {
      const request = exportFor(caller, query, table);
      const file = await openTempExportFile();
      files.push(file);
      roomBytes -= await writeExportToFile(
        file,
        (listener) => this.deps.startExport(request, listener, query.identity),
        roomBytes,
        signal,
      );
    }
    const descriptors = files.map(({ fd }) => fd);
    const { columns, rows } = await this.memory.withLimit(memoryBytes, (limit) =>
      runQueryInSandbox<SqlResult>({ ...task, memoryBytes: limit, tables }, descriptors, signal),
    );
    return { columns, rows: rows.slice(0, MAX_QUERY_ROWS), truncated: rows.length > MAX_QUERY_ROWS };
  }
}

function exportFor(caller: Caller, { path, snapshot }: SqlQueryRequest, { name, hasNames }: QueryInputTable) {
  const isEarlier = name === SNAPSHOT_TABLE_NAME;
  const table = (isEarlier ? 'files' : name) as TableName;
  if (!TABLE_NAMES.includes(table)) throwQueryRefusal(`There is no table ${name}`);
  if (isEarlier && snapshot === '')
    throwQueryRefusal(`The table ${SNAPSHOT_TABLE_NAME} needs the name of a snapshot of ${path}`);
  return {
    ...toExportThreadCaller(caller),
    ...{ table, format: 'parquet' as const, rows: true },
    path: isEarlier ? snapshotPath(path, snapshot) : path,
    columns: hasNames || isEarlier ? undefined : columnsWithoutFileNames(table),
  };
}
