import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BlockId } from '@rfs/base/ids';
import { checksumsOf } from '../content/chunk-checksums.js';
import { FailingFiles } from '../disk/failing-files.fixture.js';
import type { ReplicaStore } from '../replica-store.js';
import { block, bytes, content, create, Fixture, FORMAT, stamp, stored, TARGET, Writer } from '../store.fixture.js';
import { append, recoverAppend, recoverClose, recoverRbw } from './append-and-pipeline-recovery.js';
import { initReplicaRecovery, updateReplicaUnderRecovery } from './block-recovery.js';
import { convertTemporaryToRbw, createTemporary } from './creating.js';

const ID = 5 as BlockId;
const DATA = bytes(3000);

/** An operation on a replica whose first `ackedBytes` were acknowledged. Its content is always a part of DATA. */
interface Change {
  readonly ackedBytes: number;
  /** Prepares the replica for the operation. */
  readonly before: (store: ReplicaStore) => Promise<Writer | undefined>;
  readonly change: (store: ReplicaStore, writer: Writer | undefined) => Promise<unknown>;
}

const finalized = (lengthBytes: number) => async (store: ReplicaStore) => {
  await stored(store, block(ID), DATA.subarray(0, lengthBytes));
  return undefined;
};

const written = (lengthBytes: number, ackedBytes: number) => async (store: ReplicaStore) => {
  const writer = await create(store, block(ID));
  await write(writer, 0, lengthBytes);
  writer.replica.progress.reset(lengthBytes, ackedBytes);
  return writer;
};

async function write(writer: Writer, from: number, to: number): Promise<void> {
  await writer.write(DATA.subarray(from, to), checksumsOf(FORMAT, DATA.subarray(from - (from % 512), to)));
}

/** Receives a copy of the first `lengthBytes` bytes that is newer than the replica here. */
async function copy(store: ReplicaStore, lengthBytes: number): Promise<Writer> {
  const writer = new Writer();
  await createTemporary(store, block(ID, 1002), TARGET, writer);
  writer.failed = () => undefined;
  const checksums = checksumsOf(FORMAT, DATA.subarray(0, lengthBytes));
  writer.writer.append(DATA.subarray(0, lengthBytes), checksums);
  await writer.writer.drained();
  if (writer.replica.onDiskBytes < lengthBytes) throw new Error('the copy is not complete');
  return writer;
}

const CHANGES: Readonly<Record<string, Change>> = {
  finalizing: {
    ackedBytes: 1300,
    before: written(1300, 1300),
    change: (store, writer) => writer!.finish(store),
  },
  'an append': {
    ackedBytes: 1300,
    before: finalized(1300),
    change: (store) => append(store, block(ID), stamp(1002), 1300, new Writer()),
  },
  'an append that is set up again': {
    ackedBytes: 1300,
    before: finalized(1300),
    change: (store) => recoverAppend(store, block(ID), stamp(1002), 1300, new Writer()),
  },
  'the recovery of a pipeline': {
    ackedBytes: 1300,
    before: written(3000, 1300),
    change: (store) => recoverRbw(store, block(ID), stamp(1002), 1300, 3000, new Writer()),
  },
  'the recovery of a close': {
    ackedBytes: 1300,
    before: written(1300, 1300),
    change: (store) => recoverClose(store, block(ID), stamp(1002), 1300),
  },
  'the recovery of a block': {
    ackedBytes: 1300,
    before: written(3000, 1300),
    change: async (store) => {
      await initReplicaRecovery(store, block(ID), 1002);
      await updateReplicaUnderRecovery(store, block(ID, 1001, 3000), stamp(1002), ID, 1300);
    },
  },
  'a copy that replaces a finalized replica': {
    ackedBytes: 700,
    before: finalized(700),
    change: async (store) => (await copy(store, 1300)).finish(store),
  },
  'a copy that replaces an unfinished replica': {
    ackedBytes: 700,
    before: written(900, 700),
    change: async (store) => {
      const writer = await copy(store, 1300);
      await writer.stop();
      await convertTemporaryToRbw(store, writer.replica);
    },
  },
};

async function hasAcked(store: ReplicaStore, ackedBytes: number, at: string): Promise<void> {
  const kept = await content(store, ID);
  assert.ok(kept.length >= ackedBytes, `${kept.length} bytes are left of ${ackedBytes} ${at}`);
  assert.deepEqual(kept, DATA.subarray(0, kept.length), at);
}

/** Repeats the operation and lets a different disk operation fail each time, until all have failed once. */
async function eachStep(change: Change, forGood: boolean, then: (fixture: Fixture, at: string) => Promise<void>) {
  for (let step = 0; ; step++) {
    const disk = new FailingFiles();
    const fixture = await new Fixture(1, disk.files).start();
    const writer = await change.before(fixture.store);
    disk.failAt(step, forGood);
    const ended = await change.change(fixture.store, writer).then(
      () => true,
      () => false,
    );
    const hasFailed = disk.mend();
    await then(fixture, `after step ${step}`);
    await fixture.end();
    assert.ok(ended || hasFailed);
    if (!hasFailed) return;
  }
}

for (const [name, change] of Object.entries(CHANGES)) {
  test(`${name}: after a crash at any step, the datanode has the acknowledged data`, () =>
    eachStep(change, true, async (fixture, at) => {
      await fixture.crash();
      await hasAcked(fixture.store, change.ackedBytes, at);
      assert.notEqual(fixture.store.view(ID)?.visibleBytes, undefined);
    }));

  test(`${name}: after a failure at any step the replica can be recovered`, () =>
    eachStep(change, false, async ({ store }, at) => {
      await hasAcked(store, change.ackedBytes, at);
      const info = await initReplicaRecovery(store, block(ID), 2000);
      assert.ok(info !== null);
      await updateReplicaUnderRecovery(store, { ...block(ID), ...info }, stamp(2000), ID, change.ackedBytes);
      assert.deepEqual(await content(store, ID), DATA.subarray(0, change.ackedBytes), at);
      assert.equal(store.view(ID)?.state, 'FINALIZED');
    }));
}
