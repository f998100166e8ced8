import assert from 'node:assert/strict';
import { readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { lockDirectory } from '@rfs/base/disk';
import { failure } from '@rfs/protocol/exceptions';
import { HAServiceStateProto } from '@rfs/protocol/messages';
import { ProtocolTable, protocols, RpcServer } from '@rfs/protocol/rpc';
import type { ReplySink } from '@rfs/protocol/service';
import { newestImage, openApacheStorage } from './directories.js';
import { checkApacheStopped, checkRfsStopped, fenceApache, fenceIfStale, unfenceApache } from './fencing.js';
import { QJOURNAL_PROTOCOL } from './journal-node.js';
import { JournalQuorumClient } from './quorum.js';
import { checkNotAlreadyExported } from './save-image.js';
import { createTestEditSegment, createTestNameDirectories, testApacheEnv } from './storage.fixture.js';
import { readVersionFile } from './version-file.js';

const NOWHERE = { host: '127.0.0.1', port: 1 };

function flipped(bytes: Buffer, at: number): Buffer {
  return Buffer.from(bytes).fill(0x55, at, at + 1);
}

async function serve(t: TestContext, table: ProtocolTable): Promise<string> {
  const server = await new Promise<RpcServer>((resolve, reject) =>
    RpcServer.listen({ host: '127.0.0.1', port: 0, table, clock: testApacheEnv.clock }, (result) =>
      result instanceof Error ? reject(result) : resolve(result),
    ),
  );
  t.after(() => new Promise<void>((resolve) => server.close(resolve)));
  return `127.0.0.1:${server.port}`;
}

/** A journal node with segments by their first txids. Only the last one is in progress. */
async function journalNode(t: TestContext, writer: number, ranges: readonly (readonly [number, number])[]) {
  const state = { epoch: writer, ranges, stepsLeft: Number.POSITIVE_INFINITY };
  /** The epoch in each directory. `state.epoch` is the cached one. */
  const disk = new Map([['current', writer]]);
  const rename = (from: string, to: string) => disk.has(from) && disk.set(to, disk.get(from)!).delete(from);
  const promise = (epoch: number) => disk.set('current', Object.assign(state, { epoch }).epoch);
  const step = (call: ReplySink<object>, change: () => unknown, refusal?: string | false) => {
    const reason = state.stepsLeft-- <= 0 ? 'interrupted' : refusal;
    if (reason) return call.fail(failure('IOException', reason));
    change();
    call.reply({});
  };
  const http = createServer((request, response) => {
    const first = Number(/segmentTxId=(\d+)/.exec(request.url ?? '')?.[1]);
    response.setHeader('connection', 'close');
    response.end(createTestEditSegment(first, ranges.find(([start]) => start === first)?.[1] ?? 0, writer));
  });
  await new Promise<void>((resolve) => http.listen(0, '127.0.0.1', resolve));
  t.after(() => http.close());
  const logs = () =>
    state.ranges.map(([startTxId, endTxId], at) => ({ startTxId, endTxId, isInProgress: at === ranges.length - 1 }));
  const table = new ProtocolTable();
  table.add(QJOURNAL_PROTOCOL, {
    getJournalState: (call) => call.reply({ lastPromisedEpoch: state.epoch }),
    getEditLogManifest: (call) =>
      call.reply({ manifest: { logs: logs() }, httpPort: (http.address() as AddressInfo).port }),
    newEpoch: (call, { epoch }) => step(call, () => promise(epoch)),
    prepareRecovery: (call, { segmentTxId }) =>
      call.reply({ segmentState: logs().find(({ startTxId }) => startTxId === segmentTxId), lastWriterEpoch: writer }),
    doPreUpgrade: (call) =>
      step(call, () => rename('current', 'tmp'), (disk.has('tmp') || disk.has('previous')) && 'in an upgrade'),
    doUpgrade: (call) =>
      step(
        call,
        () => rename('tmp', 'previous') && promise(disk.get('previous')!),
        !disk.has('tmp') && 'previous.tmp directory must exist for upgrade.',
      ),
    canRollBack: (call) => call.reply({ canRollBack: disk.has('previous') }),
    doRollback: (call) => step(call, () => rename('previous', 'current')),
    doFinalize: (call) => step(call, () => disk.delete('previous')),
  });
  return { address: await serve(t, table), state, disk };
}

const sharing = (...addresses: string[]) => ({
  'dfs.namenode.shared.edits.dir': `qjournal://${addresses.join(';')}/ns`,
});

test('the newest image comes from a directory in which it is intact', async (t) => {
  const { config, path, put, putImage } = createTestNameDirectories(t);
  putImage('a', 10);
  putImage('b', 10);
  put('a', 'fsimage_10', 'imagE');
  const storage = await openApacheStorage(config);
  assert.deepEqual(await newestImage(storage), { path: path('b', 'fsimage_10'), txid: 10 });
  assert.equal(storage.version.cTime, 1_700_000_000_000);
  rmSync(path('b', 'fsimage_10.md5'));
  await assert.rejects(newestImage(storage), /fsimage_10 is damaged.*fsimage_10.md5 does not exist/);
  rmSync(path('b', 'seen_txid'));
  await assert.rejects(openApacheStorage(config), /b\/current\/seen_txid does not exist/);
});

test('edits come from whichever directory has them, and none may be missing', async (t) => {
  const { path, put, last } = createTestNameDirectories(t);
  put('a', 'edits_1-5', flipped(createTestEditSegment(1, 5), 100));
  assert.match(await last('final'), /edits_1-5 is damaged at offset 83/);
  put('b', 'edits_1-5', createTestEditSegment(1, 5));
  put('a', 'edits_inprogress_9', createTestEditSegment(9, 10));
  put('b', 'edits_inprogress_9', createTestEditSegment(9, 12).subarray(0, -1));
  assert.match(await last('final'), /the edits from transaction 6 to 8 are not in/);
  put('a', 'edits_6-8', createTestEditSegment(6, 8));
  put('b', 'edits_inprogress_6', createTestEditSegment(6, 7));
  assert.equal(await last('final'), '11 by 1');
  assert.equal(await last('committed', 10), '11 by 1');
  put('b', 'edits_inprogress_9', flipped(createTestEditSegment(9, 12), 70));
  assert.match(await last('final'), /edits_inprogress_9 is damaged at offset 58/);
  put('a', 'seen_txid', '9');
  for (const directory of ['a', 'b']) rmSync(path(directory, 'edits_inprogress_9'));
  assert.match(await last('final'), /the edits from transaction 9 to 9 are not in/);
});

test("with a shared directory, the end of a namenode's own log does not count", async (t) => {
  const { put, last } = createTestNameDirectories(t, (top) => ({
    'dfs.namenode.shared.edits.dir.ns': `file://${top}/shared`,
  }));
  put('a', 'edits_inprogress_3', createTestEditSegment(3, 9));
  put('shared', 'edits_inprogress_3', createTestEditSegment(3, 5, 2));
  assert.equal(await last('final'), '5 by 2');
});

test('journal nodes give what a majority agrees on, and at the cutover what a recovery would choose', async (t) => {
  const [stale, long, short] = [
    await journalNode(t, 1, [[3, 20]]),
    await journalNode(t, 2, [[3, 9]]),
    await journalNode(t, 2, [[3, 6]]),
  ];
  const all = createTestNameDirectories(t, () => sharing(stale.address, long.address, short.address));
  const two = createTestNameDirectories(t, () => sharing('127.0.0.1:1', long.address, short.address));
  assert.equal(await all.last('committed'), 'none');
  assert.equal(await two.last('committed'), '6 by 2');
  assert.equal(long.state.epoch, 2);
  assert.equal(await all.last('final'), '9 by 2');
  assert.equal(await all.last('final', 9), 'none');
  assert.equal(long.state.epoch, 4, 'reading does not fence, so Apache can take a higher epoch');
  const one = createTestNameDirectories(t, () => sharing('127.0.0.1:1', '127.0.0.1:2', short.address));
  assert.match(await one.last('committed'), /2 of Apache's journal nodes must respond/);
});

test('fencing can be repeated, and is undone only when an image has all edits', async (t) => {
  const node = await journalNode(t, 1, [
    [1, 4],
    [5, 6],
  ]);
  const { config, path, putImage } = createTestNameDirectories(t, () => sharing(node.address));
  const { version } = await openApacheStorage(config);
  for (const _ of [1, 2]) await fenceApache(await openApacheStorage(config), testApacheEnv);
  assert.deepEqual((await openApacheStorage(config)).version, { ...version, isFenced: true });
  assert.match(readFileSync(path('b', 'VERSION'), 'utf8'), /storageType=NAME_NODE.+--export/);
  await assert.rejects(unfenceApache(config, testApacheEnv), /has edits after transaction 2/);
  putImage('a', 100);
  for (const _ of [1, 2]) await unfenceApache(config, testApacheEnv);
  assert.deepEqual((await openApacheStorage(config)).version, version);
  assert.equal(node.state.epoch, 1);
});

test('a journal node gets its epoch back, wherever fencing or unfencing was interrupted', async (t) => {
  const { address, state, disk } = await journalNode(t, 7, []);
  const storage = await openApacheStorage(createTestNameDirectories(t, () => sharing(address)).config);
  const quorum = new JournalQuorumClient(storage.journal!, storage, testApacheEnv);
  for (let steps = 0; steps < 11; steps++) {
    for (const fencesAgain of [false, true]) {
      state.stepsLeft = steps;
      await assert.rejects(
        quorum.fence().then(() => quorum.unfence(2)),
        /interrupted/,
      );
      state.stepsLeft = Number.POSITIVE_INFINITY;
      if (fencesAgain) await quorum.fence();
      await quorum.unfence(2);
      assert.deepEqual([state.epoch, ...disk], [7, ['current', 7]]);
    }
  }
  await quorum.fence();
  await checkNotAlreadyExported(storage, 2, testApacheEnv, false);
  disk.delete('previous');
  await assert.rejects(checkNotAlreadyExported(storage, 2, testApacheEnv, false), /stays fenced/);
  await assert.rejects(quorum.unfence(2), /stays fenced/);
});

test('the shared edits refuse a second export, and even a repeated one after Apache has run', async (t) => {
  const node = await journalNode(t, 1, []);
  const withJournal = await openApacheStorage(createTestNameDirectories(t, () => sharing(node.address)).config);
  const shared = createTestNameDirectories(t, (top) => ({ 'dfs.namenode.shared.edits.dir': `file://${top}/shared` }));
  for (const storage of [withJournal, await openApacheStorage(shared.config)]) {
    await fenceApache(storage, testApacheEnv);
    await checkNotAlreadyExported(storage, 10, testApacheEnv, false);
    await unfenceApache(storage.config, testApacheEnv);
    await assert.rejects(checkNotAlreadyExported(storage, 10, testApacheEnv, false), /has been exported already/);
    await checkNotAlreadyExported(storage, 10, testApacheEnv, true);
  }
  node.state.ranges = [[11, 12]];
  await assert.rejects(checkNotAlreadyExported(withJournal, 10, testApacheEnv, true), /Apache has run since an export/);
});

test("Apache counts as running while a directory is locked, or another namenode answers that is not rfs's", async (t) => {
  let rfsIsRfs: boolean | undefined;
  const table = new ProtocolTable();
  table.add(protocols.haService, {
    getServiceStatus: (call) => call.reply({ state: HAServiceStateProto.STANDBY, rfsIsRfs }),
  });
  const other = await serve(t, table);
  const { top, config } = createTestNameDirectories(t, () => ({
    'dfs.ha.namenodes.ns': 'nn1,nn2',
    'dfs.namenode.rpc-address.ns.nn1': '127.0.0.1:1',
    'dfs.namenode.rpc-address.ns.nn2': other,
  }));
  const lock = await lockDirectory(join(top, 'b', 'in_use.lock'));
  await assert.rejects(checkApacheStopped(config, NOWHERE, testApacheEnv), /in_use.lock is locked by \d+@/);
  await lock.release();
  await assert.rejects(checkApacheStopped(config, NOWHERE, testApacheEnv), /Apache's namenode nn2 at \S+ is running/);
  await checkRfsStopped(config, testApacheEnv);
  rfsIsRfs = true;
  await assert.rejects(checkRfsStopped(config, testApacheEnv), /the rfs namenode nn2 at \S+ is running/);
  await checkApacheStopped(config, NOWHERE, testApacheEnv);
});

test('without HA, Apache counts as running while its port answers, although its lock file is deleted', async (t) => {
  const own = { host: '127.0.0.1', port: Number((await serve(t, new ProtocolTable())).split(':')[1]) };
  const { config } = createTestNameDirectories(t);
  await assert.rejects(checkApacheStopped(config, own, testApacheEnv), /a namenode is running at/);
  await checkApacheStopped(config, NOWHERE, testApacheEnv);
});

test('a namenode that has joined fences its own directory, unless Apache has taken the cluster back', async (t) => {
  const { top, put } = createTestNameDirectories(t);
  const directory = join(top, 'a');
  put('a', 'seen_txid', '50');
  await fenceIfStale(directory, 'CID-other', 60);
  await assert.rejects(fenceIfStale(directory, 'CID-1', 49), /has reached transaction 50/);
  await assert.rejects(fenceIfStale(directory, 'CID-1', undefined), /was rolled back/);
  assert.equal((await readVersionFile(directory))?.isFenced, false);
  await fenceIfStale(directory, 'CID-1', 50);
  assert.equal((await readVersionFile(directory))?.isFenced, true);
});
