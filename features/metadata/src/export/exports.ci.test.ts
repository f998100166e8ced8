import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { type Failure, isFailure } from '@rfs/base/failure';
import { CommandKind, NEWEST_LOG_VERSION } from '@rfs/namenode/namespace';
import { NamespaceHarness } from '@rfs/namenode/namespace/harness.fixture';
import { openLmdbStore } from '@rfs/namenode/store';
import { NamespaceExporter } from './exports.js';
import { type ExportedState, ExportJob, type ExportRequest } from './job.js';
import { TABLE_NAMES } from './tables/table.js';

const directory = mkdtempSync(join(tmpdir(), 'rfs-exports-'));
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

harness.run('root', CommandKind.BOOTSTRAP, {
  clusterId: 'CID-1',
  namespaceId: 7,
  blockPoolId: 'BP-1',
  creationTimeMs: 1,
  rootOwner: 'root',
  rootGroup: 'supergroup',
  rootMode: 0o777,
  version: NEWEST_LOG_VERSION,
});

function make(path: string, mode = 0o755): void {
  harness.run('root', CommandKind.MKDIRS, { path, mode, createParent: true });
}

interface Answer {
  readonly state: ExportedState | undefined;
  readonly lines: readonly string[];
  readonly refusal: Failure | undefined;
}

/** Exports directories as text. `between` is called after each piece. */
function directories(wanted: Partial<ExportRequest> = {}, between = (): void => undefined): Promise<Answer> {
  const request: ExportRequest = {
    ...{ path: '/', table: 'directories', format: 'csv', user: 'root', groups: [], superuser: true, defaultPolicy: 7 },
    columns: undefined,
    rows: true,
    ...wanted,
  };
  return new Promise((resolve, reject) => {
    let state: ExportedState | undefined;
    let text = '';
    const running = exports.start(request, {
      begun: (shown) => {
        state = shown;
      },
      refused: (refusal) => resolve({ state, lines: [], refusal }),
      chunk: (bytes) => {
        text += Buffer.from(bytes).toString();
        between();
        running.more();
      },
      ended: () => resolve({ state, lines: text.trimEnd().split('\n').slice(1), refusal: undefined }),
      failed: reject,
    });
    running.more();
  });
}

test('an export has everything that was applied before, and nothing that comes later', async () => {
  for (let at = 0; at < 100; at++) make(`/a/d${at}`);
  const { appliedIndex } = harness.machine;
  let later = 0;
  const { state, lines } = await directories({}, () => make(`/later${later++}`));
  assert.equal(state?.index, appliedIndex);
  assert.equal(state?.clusterId, 'CID-1');
  assert.equal(lines.length, 102);
  assert.ok(later > 0);
  assert.equal((await directories()).lines.length, 102 + later);
});

test('an export is repeatable unless it shows the locations of replicas', () => {
  const request = { path: '/', format: 'csv', columns: undefined, rows: false, defaultPolicy: 7 } as const;
  const repeatable = TABLE_NAMES.filter((table) => {
    const job = ExportJob.begin(store, { ...request, table, user: 'root', groups: [], superuser: true });
    assert.ok(!isFailure(job));
    return job.state.isRepeatable;
  });
  assert.deepEqual(repeatable, ['files', 'directories']);
});

test('a user gets what they may list, and is refused what they may not read', async () => {
  make('/b');
  make('/b/secret/inside', 0o700);
  const alice = { user: 'alice', superuser: false };
  const { lines } = await directories({ ...alice, path: '/b' });
  assert.deepEqual(
    lines.map((line) => line.split(',')[0]),
    ['/b', '/b/secret'],
  );
  // The usage of a directory is only for those who may read it.
  assert.match(lines[1] ?? '', /,rwx------,1,,,,,/);
  assert.deepEqual((await directories({ ...alice, path: '/b', columns: ['name', 'directories'] })).lines, [
    'b,1',
    'secret,',
  ]);
  const { refusal } = await directories({ ...alice, path: '/b/secret' });
  assert.equal(refusal?.code, 'AccessControlException');
  assert.equal((await directories({ path: '/none' })).refusal?.code, 'FileNotFoundException');
});

test('a snapshot can be exported too', async () => {
  make('/c/old');
  harness.run('root', CommandKind.ALLOW_SNAPSHOT, { path: '/c' });
  harness.run('root', CommandKind.CREATE_SNAPSHOT, { path: '/c', name: 's1' });
  make('/c/new');
  const paths = async (path: string) => (await directories({ path })).lines.map((line) => line.split(',')[0]);
  assert.deepEqual(await paths('/c/.snapshot/s1'), ['/c/.snapshot/s1', '/c/.snapshot/s1/old']);
  assert.deepEqual(await paths('/c'), ['/c', '/c/new', '/c/old']);
});

test('only the wanted columns are exported, in the order of the table', async () => {
  make('/e/f');
  const { lines } = await directories({ path: '/e', columns: ['entries', 'owner'] });
  assert.deepEqual(lines, ['root,1', 'root,0']);
  assert.deepEqual((await directories({ path: '/e', rows: false })).lines, []);
  const { refusal } = await directories({ columns: ['size'] });
  assert.match(refusal?.message ?? '', /^The table directories has no column "size"\. It has path, parent, /);
});

test('a walk that finds no rows can be stopped', () => {
  for (let at = 0; at < 1100; at++) make(`/many/d${at}`);
  const who = { user: 'root', groups: [], superuser: true };
  const what = { path: '/many', table: 'files', format: 'csv', columns: undefined, rows: true } as const;
  const job = ExportJob.begin(store, { ...who, ...what, defaultPolicy: 7 });
  assert.ok(!isFailure(job));
  let steps = 0;
  job.read(() => steps++ > 0);
  assert.ok(job.read(), 'the rest was not read yet');
});

test('large attributes end a group of rows early, so that its memory is bounded', () => {
  const h = NamespaceHarness.made();
  const attribute = { namespace: 0, value: Buffer.alloc(16_000, 'a'), flags: 3, limit: 32 };
  for (let count = 0; count < 3000; count++) {
    h.run('root', CommandKind.MKDIRS, { path: `/${count}`, mode: 0o755, createParent: true });
    h.run('root', CommandKind.SET_XATTR, { path: `/${count}`, name: 'a', ...attribute });
  }
  const selection = { path: '/', table: 'directories', format: 'csv', columns: undefined, rows: true } as const;
  const job = ExportJob.begin(h.store, { ...selection, user: 'root', groups: [], superuser: true, defaultPolicy: 7 });
  assert.ok(!isFailure(job));
  while (job.read()) assert.ok(job.take(undefined).length < 4 << 20);
  assert.equal(job.rows, 3001);
});
