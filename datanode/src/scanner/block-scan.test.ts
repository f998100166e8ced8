import assert from 'node:assert/strict';
import fs from 'node:fs';
import { test } from 'node:test';
import type { BlockId } from '@rfs/base/ids';
import { checksumsOf } from '../store/index.js';
import { makeTestBlock, seededBytes, TEST_CHECKSUM_FORMAT } from '../store/store.fixture.js';
import { HOUR_MS, ScannerFixture } from './scanner.fixture.js';

const range = (from: number, count: number) => Array.from({ length: count }, (_, i) => from + i);
/** Ids of blocks in several directories. */
const spread = (count: number) => range(0, count).map((i) => 1_000 + i * 200);

test('when every replica of one volume is damaged, all are found, and none of the other volume', async () => {
  const node = await ScannerFixture.open(2);
  const ids = spread(40);
  await node.add(ids);
  const first = node.store.volumes[0]!;
  const flipped = ids.filter((id) => node.store.view(id as BlockId)?.volume === first);
  assert.ok(flipped.length > 10 && flipped.length < ids.length);
  for (const id of flipped) node.flipByte(id, id % 3000);
  const { counters } = node.scan();
  node.scanners.start();
  await node.until(() => counters.rounds >= 2 && node.bad.length >= flipped.length);
  assert.deepEqual([...new Set(node.bad)].sort(), flipped.toSorted());
  await node.end();
});

test('a replica that matches its checksums but not its digest is damaged', async () => {
  const node = await ScannerFixture.open(1);
  await node.add([1, 2]);
  const other = seededBytes(3000, 99);
  const { data, meta } = node.paths(2);
  fs.writeFileSync(data, other);
  const checksums = fs.openSync(meta, 'r+');
  fs.writeSync(checksums, checksumsOf(TEST_CHECKSUM_FORMAT, other), 0, undefined, 7);
  fs.closeSync(checksums);
  const { counters } = node.scan();
  node.scanners.start();
  await node.until(() => counters.rounds === 1);
  assert.deepEqual([node.bad, counters.verified, counters.damaged], [[2], 1, 1]);
  await node.end();
});

test('truncated data, truncated checksums and an invalid header count as damage', async () => {
  const node = await ScannerFixture.open(1);
  await node.add([1, 2, 3, 4]);
  fs.truncateSync(node.paths(1).data, 2000);
  fs.truncateSync(node.paths(2).meta, 20);
  fs.writeFileSync(node.paths(3).meta, 'nothing');
  const { counters } = node.scan();
  node.scanners.start();
  await node.until(() => counters.rounds === 1);
  assert.deepEqual([node.bad, counters.verified], [[1, 2, 3], 1]);
  await node.end();
});

test('a block scan respects its bandwidth limit, and the next one begins when the period is over', async () => {
  const node = await ScannerFixture.open(1);
  await node.add(spread(5), 2_000_000);
  const { counters } = node.scan({ bytesPerSecond: 1_048_576 });
  node.scanners.start();
  await node.until(() => counters.rounds === 1);
  const tookMs = node.clock.monotonicMs();
  assert.ok(tookMs > 9_000 && tookMs < 11_000, `${tookMs} ms for 10 MB at 1 MiB/s`);
  assert.equal(counters.verifiedBytes, 10_000_000);
  await node.until(() => counters.verified > 5);
  assert.ok(node.clock.monotonicMs() >= 24 * HOUR_MS);
  await node.end();
});

test('after a restart the scan continues at its last position, with the same period', async () => {
  const node = await ScannerFixture.open(1);
  const ids = spread(30);
  await node.add(ids);
  const before = node.scan().counters;
  node.scanners.start();
  await node.until(() => before.verified >= 11);
  await node.scanners.stop();
  assert.equal(before.rounds, 0);
  const cursorFile = `${node.store.volumes[0]!.directories.pool}/scanner.cursor`;
  const saved = JSON.parse(fs.readFileSync(cursorFile, 'utf8'));
  assert.deepEqual(Object.keys(saved), [
    'lastSavedMs',
    'iterStartMs',
    'curFinalizedDir',
    'curFinalizedSubDir',
    'curEntry',
    'atEnd',
  ]);
  await node.fixture.crash();

  const after = node.scan().counters;
  node.scanners.start();
  await node.until(() => after.rounds === 1);
  await node.scanners.stop();
  // The replica that was being read is read again.
  assert.ok(before.verified + after.verified - ids.length <= 1, `${before.verified} and ${after.verified}`);
  assert.ok(before.verified + after.verified >= ids.length);

  const idle = node.scan().counters;
  node.scanners.start();
  await node.until(() => idle.verified > 0);
  assert.ok(node.clock.nowMs() >= saved.iterStartMs + 24 * HOUR_MS);
  await node.end();
});

test('a suspect replica is checked before all others, also while the scan rests', async () => {
  const node = await ScannerFixture.open(1);
  await node.add(range(1, 9));
  node.flipByte(2);
  node.flipByte(8);
  const { counters } = node.scan();
  node.scanners.suspect(makeTestBlock(8), node.store.volumes[0]!);
  node.scanners.start();
  await node.until(() => counters.rounds === 1);
  assert.deepEqual(node.bad, [8, 2, 8]);
  node.flipByte(5);
  node.scanners.suspect(makeTestBlock(5), node.store.volumes[0]!);
  await node.until(() => node.bad.length === 4);
  assert.ok(node.clock.monotonicMs() < HOUR_MS);
  assert.equal(node.bad[3], 5);
  await node.end();
});

test('suspect replicas take turns with those of the round', async () => {
  const node = await ScannerFixture.open(1);
  await node.add(range(1, 9));
  for (const id of range(1, 9)) node.flipByte(id);
  node.scan();
  for (const id of [9, 8, 7]) node.scanners.suspect(makeTestBlock(id), node.store.volumes[0]!);
  node.scanners.start();
  await node.until(() => node.bad.length >= 6);
  assert.deepEqual(node.bad.slice(0, 6), [9, 1, 8, 2, 7, 3]);
  await node.end();
});

test('a round ends although the datanode always crashes long before the save interval', async () => {
  const node = await ScannerFixture.open(1);
  await node.add(spread(12));
  const path = `${node.store.volumes[0]!.directories.pool}/scanner.cursor`;
  for (let runs = 0; runs === 0 || node.scanners.counters.rounds === 0; runs++) {
    assert.ok(runs < 12);
    const { counters } = node.scan({ bytesPerSecond: 10_000 });
    node.scanners.start();
    await node.until(() => counters.verified >= 4 || counters.rounds > 0);
    const atCrash = fs.readFileSync(path);
    await node.scanners.stop();
    fs.writeFileSync(path, atCrash);
  }
  await node.end();
});

test('no cursor makes the scan skip replicas or wait for longer than a period', async () => {
  const node = await ScannerFixture.open(1);
  await node.add([1, 2]);
  const valid = { iterStartMs: 1, curFinalizedDir: null, curFinalizedSubDir: null, curEntry: null };
  for (const saved of [null, { ...valid, curFinalizedDir: 'z/..' }, { ...valid, iterStartMs: 1e18, atEnd: true }]) {
    fs.writeFileSync(`${node.store.volumes[0]!.directories.pool}/scanner.cursor`, JSON.stringify(saved));
    const [{ counters }, startMs] = [node.scan(), node.clock.monotonicMs()];
    node.scanners.start();
    await node.until(() => counters.rounds === 1);
    await node.scanners.stop();
    assert.equal(counters.verified, 2);
    assert.ok(node.clock.monotonicMs() - startMs < 25 * HOUR_MS);
  }
  await node.end();
});

test('a round is overdue after twice the time that its rate allows, whatever the wall clock says', async () => {
  const node = await ScannerFixture.open(1);
  await node.add([1], 1_000_000);
  // The round needs about three hours.
  const scanners = node.scan({ periodMs: HOUR_MS, bytesPerSecond: 90 });
  node.clock.jumpWallClock(1000 * HOUR_MS);
  node.clock.advance(6 * HOUR_MS);
  assert.equal(scanners.overdueMs.block, 0);
  node.clock.advance(HOUR_MS);
  assert.ok(scanners.overdueMs.block > 0);
  await node.end();
});

test('when a block file is deleted, the scan notices it and removes the replica from memory', async () => {
  const node = await ScannerFixture.open(1);
  await node.add([1, 2]);
  const { data, meta } = node.paths(2);
  node.scan();
  node.scanners.suspect(makeTestBlock(2), node.store.volumes[0]!);
  fs.unlinkSync(data);
  node.scanners.start();
  await node.until(() => node.scanners.counters.rounds === 1);
  assert.equal(node.store.view(2 as BlockId), null);
  assert.ok(node.fixture.events.includes('deleted 2'));
  assert.ok(!fs.existsSync(meta));
  assert.deepEqual(node.bad, []);
  await node.end();
});

test('when a whole volume is missing, a suspect replica makes it fail, and is not reported as deleted', async () => {
  const node = await ScannerFixture.open(1);
  await node.add([1]);
  const volume = node.store.volumes[0]!;
  fs.renameSync(volume.directories.pool, `${volume.directories.pool}-unmounted`);
  node.scan();
  node.scanners.suspect(makeTestBlock(1), volume);
  node.scanners.start();
  await node.until(() => volume.failure !== null);
  await node.scanners.stop();
  assert.deepEqual(node.fixture.events, ['receiving 1', 'received 1_1001 3000', 'failed 0']);
  await node.end();
});

test('a negative period or a bandwidth of 0 switches the scan off', async () => {
  const node = await ScannerFixture.open(1);
  await node.add([1]);
  for (const off of [{ periodMs: -1 }, { bytesPerSecond: 0 }]) {
    const { counters } = node.scan(off);
    node.scanners.start();
    node.scanners.suspect(makeTestBlock(1), node.store.volumes[0]!);
    await node.turns(50);
    assert.equal(counters.verified, 0);
    await node.scanners.stop();
  }
  await node.end();
});

test('a check for a namenode runs at once, even with the scan off, and reports good replicas too', async () => {
  const node = await ScannerFixture.open(2);
  await node.add([1, 2, 3]);
  node.flipByte(2);
  node.scan({ periodMs: -1 });
  node.scanners.start();
  for (const id of [1, 2, 9, 1]) node.scanners.verify(makeTestBlock(id));
  while (node.verified.length + node.bad.length < 2) await node.turns(1);
  assert.deepEqual([node.verified, node.bad], [[1], [2]]);
  node.scanners.verify(makeTestBlock(1));
  while (node.verified.length < 2) await node.turns(1);
  await node.end();
});

test('the scan computes missing digests', async () => {
  const node = await ScannerFixture.open(1);
  await node.add([1]);
  const digest = () => node.store.volumes[0]!.catalog.find(0, 1 as BlockId, makeTestBlock(1).generationStamp);
  const known = await digest();
  fs.unlinkSync(`${node.store.volumes[0]!.finalizedPath(1 as BlockId)}/rfs-digests`);
  await node.fixture.crash();
  assert.equal(await digest(), null);
  const { counters } = node.scan();
  const eventCount = node.fixture.events.length;
  node.scanners.start();
  await node.until(() => counters.rounds === 1);
  assert.deepEqual(node.fixture.events.slice(eventCount), ['received 1_1001 3000']);
  assert.deepEqual(await digest(), known);
  await node.end();
});

test('damaged replicas are known after a restart, and are verified again', async () => {
  const node = await ScannerFixture.open(1);
  await node.add([1, 2]);
  node.flipByte(1);
  for (const id of [1, 2, 3]) await node.store.volumes[0]!.damaged.add(id as BlockId);
  await node.fixture.crash();
  node.scan({ periodMs: -1 }).start();
  assert.deepEqual([...node.store.volumes[0]!.damaged.blocks.keys()].sort(), [1, 2]);
  await node.until(() => node.bad.length + node.verified.length === 2);
  assert.deepEqual([node.bad, node.verified], [[1], [2]]);
  await node.end();
});
