import { json } from 'node:stream/consumers';
import { systemClock } from '@rfs/base/system';
import {
  createEmptyTablesSql,
  DuckDbDatabase,
  loadTableSql,
  needsFileNameColumns,
  SqlError,
  snapshotFilesSql,
} from '../sql/index.js';
import { type QueryProcessInput, type QueryProcessOutput, SNAPSHOT_TABLE_NAME } from './messages.js';

// The program that runs a user's SQL. sandbox.ts starts it for one task.

const FIRST_DESCRIPTOR = 3;

async function run({ sql, memoryBytes, snapshot, tables, maxRows }: QueryProcessInput): Promise<QueryProcessOutput> {
  const database = await DuckDbDatabase.open({
    threads: '1',
    // The other half is for Node.js, and for what DuckDB does not count.
    memory_limit: `${Math.floor(memoryBytes / 2)}B`,
    temp_directory: '',
    autoload_known_extensions: 'false',
  });
  const files = (tables ?? []).map((_, at) => `/dev/fd/${FIRST_DESCRIPTOR + at}`);
  // Also for the plan: DuckDB opens the files that a query names when it binds them.
  await database.confineTo(files);
  await database.run(`${createEmptyTablesSql()}; create table ${SNAPSHOT_TABLE_NAME} as from files`);
  if (tables === undefined) {
    const found = await database.columnsIn(sql);
    return { needs: [...found].map(([name, columns]) => ({ name, hasNames: needsFileNameColumns(columns) })) };
  }
  for (const [at, { name, hasNames }] of tables.entries()) {
    const source = `read_parquet('${files[at]}')`;
    if (name !== SNAPSHOT_TABLE_NAME) await database.run(loadTableSql(name, source, hasNames));
    else await database.run(`drop table ${name}; create view ${name} as from ${snapshotFilesSql(source, snapshot)}`);
  }
  return database.query(sql, maxRows);
}

const task = (await json(process.stdin)) as QueryProcessInput;
// SQL can sleep, so the limit of CPU time is not enough. A normal exit would wait for DuckDB.
const timer = systemClock.setTimer(task.timeoutMs + 1000, () => process.kill(process.pid, 'SIGKILL'));
const outcome = await run(task).catch((error: unknown) => {
  if (error instanceof SqlError) return { error: error.message };
  throw error;
});
timer.cancel();
process.stdout.write(JSON.stringify(outcome));
