import assert from 'node:assert/strict';
import { test } from 'node:test';
import { computeStoreDigest, createCheckpointHead, InMemoryRemoteStoreEngine, VerifiedStore } from '../store/index.js';
import { remoteStoreCopySource, remoteStoreCopyTarget } from './copy-sources-and-targets.js';
import { copyAndVerifyStore } from './copy-state.js';

const POSITION = { clusterId: 'CID', index: 7, term: 2, checksum: 9 };
const ROWS = 5000;

async function storeWith(prefix: string): Promise<InMemoryRemoteStoreEngine> {
  const engine = new InMemoryRemoteStoreEngine();
  new VerifiedStore(engine.rows).write((writer) => {
    for (let at = 0; at < ROWS; at++) writer.put(Buffer.from(`${prefix}${at}`), Buffer.from('v'));
  });
  const undo = { key: Uint8Array.of(0xff, 1), value: Uint8Array.of(1) };
  await engine.commit(undefined, Buffer.from(createCheckpointHead({ ...POSITION, undoEnd: 1 }).text), [undo]);
  return engine;
}

async function copy(
  from: InMemoryRemoteStoreEngine,
  to: InMemoryRemoteStoreEngine,
  meanwhile: (phase: string) => void = () => undefined,
) {
  return copyAndVerifyStore(await remoteStoreCopySource(from), await remoteStoreCopyTarget(to), meanwhile);
}

test('an interrupted migration leaves a store that nobody uses, and the next one replaces its rows', async () => {
  const [first, second, target] = [await storeWith('a'), await storeWith('b'), new InMemoryRemoteStoreEngine()];
  await assert.rejects(copy(first, target, () => assert.fail('killed')));
  await assert.rejects(remoteStoreCopySource(target), /has not finished/);
  assert.deepEqual(await copy(second, target), { index: 7, rows: ROWS, hash: new VerifiedStore(second.rows).digest });
  assert.equal(computeStoreDigest(target.rows), computeStoreDigest(second.rows));
  assert.ok(new VerifiedStore(target.rows).scrub(ROWS));
  assert.equal(target.rows.get(Uint8Array.of(0xff, 1)), undefined);
  assert.deepEqual((await remoteStoreCopySource(target)).position, createCheckpointHead({ ...POSITION, undoEnd: 0 }));
});

test('a store that holds a namespace is not overwritten', async () => {
  await assert.rejects(copy(await storeWith('a'), await storeWith('b')), /already holds cluster CID/);
});

test('a store migration aborts if a namenode still writes to the old store', async () => {
  const source = await storeWith('a');
  const write = () => void source.commit(source.head, Buffer.from('later'), []);
  await assert.rejects(copy(source, new InMemoryRemoteStoreEngine(), write), /Stop all namenodes/);
});

test('an old store that has lost a row is not copied', async () => {
  const source = await storeWith('a');
  source.rows.write((writer) => writer.delete(Buffer.from('a1')));
  await assert.rejects(copy(source, new InMemoryRemoteStoreEngine()), /rows are missing or outdated/);
});

test('a store migration does not complete if the new store loses a row', async () => {
  const target = new InMemoryRemoteStoreEngine();
  const lose = () => target.rows.write((writer) => writer.delete(Buffer.from('a1')));
  await assert.rejects(copy(await storeWith('a'), target, lose), /differ from those written \(4999 of 5000\)/);
  await assert.rejects(remoteStoreCopySource(target), /has not finished/);
});

test('rows that somebody else has put into the new store are not removed', async () => {
  const target = new InMemoryRemoteStoreEngine();
  target.rows.write((writer) => writer.put(Buffer.from('theirs'), Buffer.from('v')));
  await assert.rejects(copy(await storeWith('a'), target), /is not empty/);
  assert.equal(target.head, undefined);
});
