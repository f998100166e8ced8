import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { becomeSoleMember, migrateStore } from '@rfs/namenode/offline';
import { ImageReader } from '../apache/image/index.js';
import { readVersionFile } from '../apache/storage/index.js';
import { exportToApache, type RollbackExportReport } from './rollback.js';
import {
  createMigratedFixture,
  SAMPLE_APACHE_NAME_DIRECTORY,
  SAMPLE_LAST_EDITS_FILE,
  SAMPLE_LAST_IMAGE_FILE,
  SAMPLE_LAST_TXID,
  StoppedNamenodeFixture,
} from './stopped-namenode.fixture.js';

test('a preparation catches up with the edits, and after the cutover nothing is imported again', async (t) => {
  const machine = new StoppedNamenodeFixture(t);
  machine.copyFromApache((name) => !name.startsWith(SAMPLE_LAST_IMAGE_FILE) && name !== SAMPLE_LAST_EDITS_FILE);
  assert.match((await machine.prepare()).image ?? '', /fsimage_0+490$/);
  machine.copyFromApache(() => true);
  assert.deepEqual(await machine.prepare(), { image: undefined, edits: 341, txid: SAMPLE_LAST_TXID });
  assert.deepEqual(await machine.prepare(), { image: undefined, edits: 0, txid: SAMPLE_LAST_TXID });
  assert.equal(await machine.isFenced(), false);
  await assert.rejects(machine.serve(), /rfs namenode --adopt/);

  await machine.adopt();
  assert.equal(await machine.isFenced(), true);
  const entries = await machine.serve();
  assert.equal(await machine.serve('/under-rfs'), entries + 1);
  await machine.adopt();
  assert.equal(await machine.serve(), entries + 1);
  await assert.rejects(machine.prepare(), /has already been migrated to rfs/);

  machine.removeStateOfRfs();
  await machine.adopt();
  await assert.rejects(machine.serve(), /contains a file system of Apache/);
});

test('a cutover does not make the datanodes restore their replica trash, but a later recovery of the group does', async (t) => {
  const [machine] = await createMigratedFixture(t);
  assert.equal((await machine.handshake()).rfsRestoredIncarnationId, undefined);
  const inPlace = { disk: machine.disk, directory: machine.path('a'), checkpoint: undefined, safeMode: { on: false } };
  await becomeSoleMember(machine.config, machine.env, inPlace);
  assert.ok((await machine.handshake()).rfsRestoredIncarnationId! > 0);
});

test('a prepared store is not used when Apache was rolled back to an earlier state', async (t) => {
  const machine = new StoppedNamenodeFixture(t);
  await machine.prepare();
  machine.copyFromApache((name) => !name.startsWith(SAMPLE_LAST_IMAGE_FILE) && name !== SAMPLE_LAST_EDITS_FILE);
  assert.equal((await machine.prepare()).txid, 490);
});

test('a cutover that is killed at any step can be repeated, and no namenode serves before', async (t) => {
  const machine = new StoppedNamenodeFixture(t);
  const crashes = await machine.crashesOf(machine.adopt);
  const entries = await machine.serve();
  assert.ok(crashes.length > 8, `${crashes.length} crashes`);
  for (const crash of crashes) {
    if (existsSync(crash.path('a', 'adopting'))) await assert.rejects(crash.export(), /has not finished/);
    await crash.adopt();
    assert.deepEqual([await crash.isFenced(), await crash.serve()], [true, entries]);
  }
});

for (const name of ['a', 'b']) {
  test(`the directory ${name} comes back with the mark of an unfinished cutover, and no change is lost`, async (t) => {
    const [machine, entries] = await createMigratedFixture(t);
    writeFileSync(machine.path(name, 'adopting'), '');
    await machine.adopt();
    assert.equal(await machine.serve(), entries);
  });
}

test('only the first namenode imports, and not if the shared edits show that another one has', async (t) => {
  const [first, second] = [new StoppedNamenodeFixture(t), new StoppedNamenodeFixture(t)];
  cpSync(SAMPLE_APACHE_NAME_DIRECTORY, first.path('shared', 'current'), { recursive: true });
  const configure = (machine: StoppedNamenodeFixture, id: string, ids: string) =>
    Object.assign(machine.settings, {
      ...{ 'dfs.nameservices': 'ns', 'dfs.ha.namenodes.ns': ids, 'dfs.ha.namenode.id': id },
      ...{ 'dfs.namenode.rpc-address.ns.nn1': '127.0.0.1:1', 'dfs.namenode.rpc-address.ns.nn2': '127.0.0.1:3' },
      'dfs.namenode.shared.edits.dir': first.path('shared'),
    });
  configure(first, 'nn1', 'nn1,nn2');
  configure(second, 'nn2', 'nn1,nn2');
  await assert.rejects(second.prepare(), /Run this on nn1/);
  for (const machine of [second, first]) await machine.adopt();
  await assert.rejects(second.abort(), /Run this on nn1/);
  configure(second, 'nn2', 'nn2,nn1');
  await assert.rejects(second.adopt(), /another namenode has adopted/);
  configure(second, 'nn2', 'nn1,nn2');
  writeFileSync(second.path('a', 'adopting'), '');
  await assert.rejects(second.adopt(), /nn1 is now the first/);
  assert.deepEqual([existsSync(first.path('a', 'journal')), existsSync(second.path('a', 'journal'))], [true, false]);
});

test('an export that is killed never lets both rfs and Apache HDFS start, and the cluster can be migrated again', async (t) => {
  const [machine, entries] = await createMigratedFixture(t);
  const crashes = await machine.crashesOf(machine.export);
  await assert.rejects(machine.prepare(), /To migrate again/);
  await assert.rejects(machine.abort(), /was exported/);
  for (const crash of [...crashes, machine]) {
    if (!(await crash.isFenced())) await assert.rejects(crash.serve(), /was exported/);
    await crash.export();
    crash.removeStateOfRfs();
    await crash.adopt();
    assert.equal(await crash.serve(), entries);
  }
});

test('rfs does not start once Apache has resumed writing in its directory, although its own log is longer', async (t) => {
  const [machine, entries] = await createMigratedFixture(t);
  machine.copyFromApache(() => true);
  writeFileSync(machine.path('b', 'current', 'seen_txid'), `${SAMPLE_LAST_TXID + 1}\n`);
  await assert.rejects(machine.serve(), /was rolled back to Apache HDFS/);
  const copy = new StoppedNamenodeFixture(t, machine);
  for (const name of ['a', 'b']) renameSync(copy.path(name, 'current'), copy.path(`${name}-of-apache`));
  assert.equal(await copy.serve(), entries);
});

/** The names and the bytes of Apache's files. VERSION counts by its entries, since a fence rewrites it. */
async function filesOfApache(machine: StoppedNamenodeFixture): Promise<unknown[]> {
  const current = machine.path('a', 'current');
  const files = readdirSync(current).map((name) => [name, name === 'VERSION' || readFileSync(`${current}/${name}`)]);
  return [files, await readVersionFile(machine.path('a')), await readVersionFile(machine.path('b'))];
}

test('the check imports the edits too, exports the result, and leaves nothing behind', async (t) => {
  const machine = new StoppedNamenodeFixture(t);
  const { image, refusals, dryRun } = await machine.check();
  assert.deepEqual(
    [image.txid, refusals, dryRun?.txid, dryRun?.rollback.layoutVersion],
    [490, [], SAMPLE_LAST_TXID, -67],
  );
  assert.deepEqual(readdirSync(machine.path('a')), ['current']);
});

test('the cutover removes the store of an interrupted check', async (t) => {
  const machine = new StoppedNamenodeFixture(t);
  const leftovers = (each: StoppedNamenodeFixture) =>
    readdirSync(each.path('a')).filter((name) => name.startsWith('dry-run-store'));
  const interrupted = (await machine.crashesOf(machine.check)).findLast((each) => leftovers(each).length > 1);
  assert.ok(interrupted);
  await interrupted.adopt();
  assert.deepEqual(leftovers(interrupted), []);
});

test('an export or a store migration before the cutover is refused, and leaves nothing that blocks the cutover', async (t) => {
  const machine = new StoppedNamenodeFixture(t);
  await assert.rejects(machine.export(), /no rfs namenode has run in/);
  const migration = migrateStore(machine.config, machine.env, 'postgres://127.0.0.1:1/rfs', () => undefined);
  await assert.rejects(migration, /no rfs namenode has run in/);
  for (const name of ['a', 'b']) assert.deepEqual(readdirSync(machine.path(name)), ['current']);
});

const REFUSED: Record<string, readonly [(machine: StoppedNamenodeFixture) => void, RegExp]> = {
  'an unfinalized upgrade': [(machine) => mkdirSync(machine.path('b', 'previous')), /b\/previous.*-finalizeUpgrade/],
  'damage in the segment in progress': [
    (machine) => {
      for (const name of ['a', 'b']) {
        const bytes = readFileSync(machine.path(name, 'current', SAMPLE_LAST_EDITS_FILE));
        rmSync(machine.path(name, 'current', SAMPLE_LAST_EDITS_FILE));
        writeFileSync(machine.path(name, 'current', 'edits_inprogress_491'), bytes.fill(0x55, 5000, 5001));
      }
    },
    /edits_inprogress_491 is damaged.*namenode -recover/,
  ],
  'a missing last segment': [
    (machine) =>
      machine.copyFromApache((name) => !name.startsWith(SAMPLE_LAST_IMAGE_FILE) && name !== SAMPLE_LAST_EDITS_FILE),
    /the edits from transaction 491 to \d+ are not in/,
  ],
};

for (const [what, [cause, message]] of Object.entries(REFUSED)) {
  test(`the check reports ${what}, and the cutover refuses it without fencing Apache`, async (t) => {
    const machine = new StoppedNamenodeFixture(t);
    cause(machine);
    const before = await filesOfApache(machine);
    assert.match((await machine.check()).refusals.join('\n'), message);
    await assert.rejects(machine.adopt(), message);
    assert.deepEqual(await filesOfApache(machine), before);
    assert.equal(await machine.abort(), 'not-begun');
  });
}

test('a cutover that is killed at any step can be aborted, also by an abort that is killed, and then begun again', async (t) => {
  const machine = new StoppedNamenodeFixture(t);
  const before = await filesOfApache(machine);
  const crashes = await machine.crashesOf(machine.adopt);
  const entries = await machine.serve();
  await assert.rejects(machine.abort(), /the cutover has finished/);
  const unfinished = crashes.filter((crash) => existsSync(crash.path('a', 'adopting')));
  const last = unfinished.at(-1) as StoppedNamenodeFixture;
  assert.equal(await last.isFenced(), true);
  assert.match((await last.check()).refusals.join(), /rfs adopt --abort/);
  for (const crash of [...(await last.crashesOf(last.abort)), ...unfinished]) {
    await crash.abort();
    assert.deepEqual(await filesOfApache(crash), before);
    await assert.rejects(crash.serve(), /contains a file system of Apache/);
  }
  await last.adopt();
  assert.equal(await last.serve(), entries);
});

test('the export writes the layout that was imported, and a dry run only reports', async (t) => {
  const machine = new StoppedNamenodeFixture(t);
  for (const name of ['a', 'b']) {
    const path = machine.path(name, 'current', 'VERSION');
    writeFileSync(path, readFileSync(path, 'utf8').replace('layoutVersion=-67', 'layoutVersion=-66'));
  }
  await machine.adopt();
  const reports: RollbackExportReport[] = [];
  const report = (each: RollbackExportReport): number => reports.push(each);
  const { config, env } = machine;
  assert.equal(await exportToApache(config, env, { force: true, dryRun: true }, report), undefined);
  await assert.rejects(exportToApache(config, env, { force: true, layout: -63 }, report), /nothing was written/);
  assert.deepEqual(
    reports.map(({ layoutVersion }) => layoutVersion),
    [-66, -63],
  );
  assert.ok(reports[1]?.losses.some(({ kind, reason }) => kind === 'lost' && reason === 'erasure-coded'));
  await machine.serve();
  const image = await ImageReader.open((await machine.export())?.paths[0] as string, machine.top);
  image.close();
  assert.deepEqual(
    [image.sections.layoutVersion, (await readVersionFile(machine.path('b')))?.layoutVersion],
    [-66, -66],
  );
});
