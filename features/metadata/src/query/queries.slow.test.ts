import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { getPriority, tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { promisify } from 'node:util';
import { isFailure } from '@rfs/base/failure';
import { systemClock } from '@rfs/base/system';
import { Caller, CommandKind, NEWEST_LOG_VERSION } from '@rfs/namenode/namespace';
import { NamespaceHarness } from '@rfs/namenode/namespace/harness.fixture';
import { openLmdbStore } from '@rfs/namenode/store';
import { NamespaceExporter } from '../export/exports.js';
import { type QuerySettings, SqlQueryService } from './queries.js';
import { runQueryInSandbox } from './sandbox.js';

const directory = mkdtempSync(join(tmpdir(), 'rfs-queries-'));
const store = openLmdbStore(join(directory, 'store'));
const harness = new NamespaceHarness({}, store);
const exports = new NamespaceExporter({
  location: () => store.directory,
  whenDurable: (done) => store.whenDurable(done),
  blocks: {} as never,
  audit: () => undefined,
  scheduler: { addForClient: () => undefined },
});
after(async () => {
  await new Promise((done) => store.close(done));
  rmSync(directory, { recursive: true });
});

const cluster = {
  clusterId: 'CID-1',
  namespaceId: 7,
  blockPoolId: 'BP-1',
  creationTimeMs: 1,
  version: NEWEST_LOG_VERSION,
};
harness.run('root', CommandKind.BOOTSTRAP, { ...cluster, rootOwner: 'root', rootGroup: 'supergroup', rootMode: 0o755 });
harness.run('root', CommandKind.MKDIRS, { path: '/private', mode: 0o700, createParent: true });
for (const path of ['/private/secret', '/public/plain'])
  harness.run('root', CommandKind.MKDIRS, { path, mode: 0o755, createParent: true });

const ENDLESS = 'select sum(hash(range)) from range(1000000000000000)';

function open(settings: Partial<QuerySettings> = {}, memoryHeadroom = () => Number.POSITIVE_INFINITY) {
  const queries = new SqlQueryService({
    clock: systemClock,
    memoryHeadroom,
    startExport: (request, listener) => exports.start({ ...request, defaultPolicy: 7 }, listener),
    querySettings: { enabled: true, memoryBytes: 512 * 1024 ** 2, timeoutMs: 120_000, ...settings },
  });
  /** The rows as JSON, or the refusal. */
  return async (sql: string, user = 'ann', path = '/', signal = new AbortController().signal): Promise<string> => {
    const found = await queries.execute(new Caller(user, [], user === 'root'), { sql, path, snapshot: '' }, signal);
    return isFailure(found) ? found.message : `${found.truncated ? 'truncated ' : ''}${JSON.stringify(found.rows)}`;
  };
}

const runQuery = open();

/** Waits until the process of a query runs. */
async function niceOfQuery(): Promise<number> {
  for (;;) {
    const { stdout } = await promisify(execFile)('ps', ['-A', '-ww', '-o', 'ppid=,nice=,args=']);
    const nice = new RegExp(`^ *${process.pid} +(\\S+) +\\S+ --jitless`, 'm').exec(stdout)?.[1];
    if (nice !== undefined) return Number(nice);
  }
}

test('a query sees only what its user may see', async () => {
  const sql = 'select path from directories where depth = 2 order by path';
  assert.equal(await runQuery(sql, 'root'), '[["/private/secret"],["/public/plain"]]');
  assert.equal(await runQuery(sql), '[["/public/plain"]]');
  assert.match(await runQuery(sql, 'ann', '/private'), /Permission denied: user=ann/);
});

test('a query reaches no file, no extension and no network', async () => {
  const target = join(directory, 'written');
  const attempts = [
    "from read_text('/etc/passwd')",
    "from directories, glob('/dev/fd/*')",
    `from directories, read_blob('/proc/${process.pid}/environ')`,
    "from query('from read_csv(''/etc/passwd'')')",
    "from read_csv('http://127.0.0.1:1/x')",
    `copy directories to '${target}'`,
    `attach '${target}'`,
    `from enable_profiling(save_location = '${target}')`,
    'install httpfs',
    'set enable_external_access = true',
    "set memory_limit = '1TB'",
  ];
  for (const sql of attempts)
    assert.match(await runQuery(sql), /disabled|locked|syntax error at or near "(attach|install|set)"/, sql);
  assert.match(await runQuery(`select 1; copy directories to '${target}'`), /one SQL statement/);
  assert.equal(existsSync(target), false);
});

test('rows, bytes, memory and time are limited', async () => {
  assert.match(await runQuery('from range(1000000000000)'), /^truncated \[\[0\],.*,\[999\]\]$/);
  assert.match(await runQuery("select repeat('x', 3000000)"), /larger than 2 MiB/);
  assert.match(await runQuery('select list(range) from range(1000000000)'), /Out of Memory/);
  // DuckDB does not count this memory.
  assert.match(await runQuery("select length(repeat('x', 2000000000 + range)) from range(1)"), /memory|alloc/i);
  assert.match(await open({ timeoutMs: 500 })(ENDLESS), /Its time limit is 0.5 s/);
  assert.match(await open({ enabled: false })('select 1'), /rfs.query.enabled/);
});

test('a query gets only memory that the namenode can spare, and is stopped before the kernel would kill it', async () => {
  let headroomMib = 512;
  const run = open({ memoryBytes: 4 * 1024 ** 3 }, () => headroomMib * 1024 ** 2);
  assert.equal(await run('select count(*) > 0 from directories'), '[[true]]');
  assert.match(await run("select length(repeat('x', 600000000 + range)) from range(1)"), /memory|alloc/i);
  const endless = run(ENDLESS);
  await niceOfQuery();
  headroomMib = 10;
  assert.match(await endless, /too little free memory/);
  assert.match(await run('select 1'), /too little free memory/);
});

test('a user has one query at a time, and can stop it', async () => {
  const unwanted = new AbortController();
  const first = runQuery(ENDLESS, 'ann', '/', unwanted.signal);
  assert.match(await runQuery('select 1'), /ann already has 1 running queries/);
  assert.equal(await runQuery('select 1', 'bob'), '[[1]]');
  assert.equal(await niceOfQuery(), Math.min(getPriority() + 5, 19));
  unwanted.abort();
  assert.match(await first, /was stopped/);
  assert.equal(
    await runQuery("select 9007199254740993, 'nan'::double, null, ''"),
    '[["9007199254740993","NaN",null,""]]',
  );
});

test('a query that sleeps ends also if no namenode stops it', async () => {
  const limits = { memoryBytes: 512 * 1024 ** 2, timeoutMs: 2000, maxRows: 1 };
  const task = { sql: 'select sleep_ms(1000000000)', snapshot: '', tables: [], ...limits };
  await assert.rejects(runQueryInSandbox(task, [], new AbortController().signal), /exited with SIGKILL/);
});
