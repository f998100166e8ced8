import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { nodeDisk as disk } from '@rfs/base/disk';
import type { LogIndex, Term } from '@rfs/base/ids';
import { silentLogger as log } from '@rfs/base/log';
import { StoreCorruption } from '@rfs/base/store';
import { systemClock as clock, VirtualClock } from '@rfs/base/system';
import { LogEntryKind } from '../consensus/raft/index.js';
import { NOOP_BLOCK_LISTENER, StateMachine } from '../namespace/index.js';
import { LMDB_FILE, openLmdbStore } from '../store/index.js';
import { Checkpointer } from './checkpointer.js';
import { SuperuserDiskReserve } from './disk-reserve.js';
import { restoreLocalCheckpoint } from './local-checkpoint.js';
import { readClosedStoreLogPosition } from './store-check.js';

const MIB = 1 << 20;
const DAMAGE = new StoreCorruption('a row has a wrong checksum');

/** Plants the checkpoint of another journal, which must never count. */
function plantForeignCheckpoint(nameDirectory: string): void {
  mkdirSync(join(nameDirectory, 'checkpoint-15-0b'));
  writeFileSync(join(nameDirectory, 'checkpoint-15-0b', LMDB_FILE), '');
}

/** A sole namenode whose entries have 1 MiB each, and whose journal may have 10 of them without a checkpoint. */
function soleNamenode(t: TestContext, firstIndex: number) {
  const first = mkdtempSync(join(tmpdir(), 'rfs-checkpoint-'));
  plantForeignCheckpoint(first);
  const store = openLmdbStore(join(first, 'store'));
  t.after(async () => {
    await new Promise((done) => store.close(done));
    rmSync(first, { recursive: true });
  });
  const machine = new StateMachine(store, NOOP_BLOCK_LISTENER);
  const space = { totalBytes: 1000 * MIB, freeBytes: 100 * MIB, availableBytes: 100 * MIB };
  const reserve = new SuperuserDiskReserve({ clock: new VirtualClock(), logger: log, measure: async () => space }, MIB);
  const member = {
    firstIndex: firstIndex as LogIndex,
    hasOtherNamenode: false,
    journalChecks: { id: '0a', damage: undefined },
    get appliedIndex() {
      return machine.appliedIndex as LogIndex;
    },
    appliedBytesAfter: (index: number) => (machine.appliedIndex - index) * MIB,
  };
  const exits: Error[] = [];
  const checkpointer = new Checkpointer({
    directories: { first, redundant: [], fail: assert.fail, checkpointIndex: 0, reserve },
    store,
    member,
    dueAfterEntries: 1,
    journalBytes: { retained: 10 * MIB, max: 1000 * MIB },
    isTrusted: () => store.damage === undefined,
    fatal: (error) => exits.push(error),
    disk,
    clock,
    log,
  });
  /** Applies the entries up to `index`. Resolves with the index after which the journal is kept, and the checkpoints. */
  const runAt = async (index: number) => {
    machine.applyBatch([{ index, term: 1, kind: LogEntryKind.noop, data: new Uint8Array(0) }], []);
    await reserve.start();
    await checkpointer.writeDue(new AbortController().signal);
    return [checkpointer.checkpointIndex, ...readdirSync(first).filter((name) => name !== 'store')];
  };
  return { first, store, space, member, exits, checkpointer, runAt };
}

test('the journal is kept from the local checkpoint on, as long as there is no other namenode', async (t) => {
  const { member, runAt } = soleNamenode(t, 1);
  assert.deepEqual(await runAt(9), [0]);
  assert.deepEqual(await runAt(10), [10, 'checkpoint-10-0a']);
  assert.deepEqual(await runAt(19), [10, 'checkpoint-10-0a']);
  assert.deepEqual(await runAt(20), [20, 'checkpoint-20-0a']);
  member.hasOtherNamenode = true;
  assert.deepEqual(await runAt(21), [Number.POSITIVE_INFINITY]);
  member.hasOtherNamenode = false;
  assert.deepEqual(await runAt(22), [22, 'checkpoint-22-0a']);
});

test('without room for a new checkpoint, the old one is kept until the disk is nearly full', async (t) => {
  const { space, checkpointer, runAt } = soleNamenode(t, 3);
  assert.deepEqual(await runAt(2), [2, 'checkpoint-2-0a']);
  space.availableBytes = MIB;
  assert.deepEqual(await runAt(20), [2, 'checkpoint-2-0a']);
  assert.match(checkpointer.problem!, /keeps growing.*free space/);
  space.availableBytes--;
  assert.deepEqual(await runAt(21), [Number.POSITIVE_INFINITY]);
  assert.match(checkpointer.problem!, /would not survive damage/);
  space.availableBytes *= 2;
  assert.deepEqual(await runAt(22), [22, 'checkpoint-22-0a']);
  assert.equal(checkpointer.problem, undefined);
});

test('the journal behind a large checkpoint does not keep a disk nearly full', async (t) => {
  const { first, space, runAt } = soleNamenode(t, 3);
  await runAt(2);
  truncateSync(join(first, 'checkpoint-2-0a', LMDB_FILE), 50 * MIB);
  assert.deepEqual(await runAt(20), [2, 'checkpoint-2-0a']);
  space.availableBytes = MIB - 1;
  assert.deepEqual(await runAt(21), [Number.POSITIVE_INFINITY]);
});

test('a damaged store is given up only for an intact checkpoint from which the journal continues', async (t) => {
  const { first, store, exits, runAt } = soleNamenode(t, 3);
  const [env, target] = [{ disk, clock, log }, join(first, 'state-1-1')];
  const restore = (firstIndex: number, term: number) =>
    restoreLocalCheckpoint(
      env,
      target,
      {
        id: '0a',
        owner: 1,
        memberships: [],
        damage: undefined,
        log: { firstIndex: firstIndex as LogIndex, lastIndex: 20 as LogIndex, term: () => term as Term },
      },
      DAMAGE,
    );
  await runAt(2);
  store.report(DAMAGE);
  assert.deepEqual(await runAt(20), [2, 'checkpoint-2-0a']);
  assert.equal(exits.length, 1);
  await assert.rejects(restore(4, 1), /no checkpoint from which/);
  await assert.rejects(restore(3, 2), /does not belong to the journal/);
  // A power cut has interrupted the next checkpoint.
  mkdirSync(join(first, 'checkpoint-9-0a'));
  plantForeignCheckpoint(first);
  await restore(3, 1);
  assert.deepEqual(await readClosedStoreLogPosition(env, target), { index: 2, term: 1 });

  truncateSync(join(first, 'checkpoint-2-0a', LMDB_FILE), 100);
  await runAt(21);
  assert.equal(exits.length, 1);
  await assert.rejects(restore(3, 1), /checkpoint-2-0a is damaged too/);
});

test('a checkpoint is due at once if the journal is damaged after the last one', async (t) => {
  const { checkpointer, runAt } = soleNamenode(t, 1);
  checkpointer.requiredIndex = 2;
  assert.deepEqual(await runAt(3), [3, 'checkpoint-3-0a']);
  assert.deepEqual(await runAt(4), [3, 'checkpoint-3-0a']);
});

test('a scrub has a damaged or missing checkpoint replaced, and keeps an intact one', async (t) => {
  const { first, checkpointer, runAt } = soleNamenode(t, 3);
  const scrubAndRunAt = (index: number) => {
    Array.from(checkpointer.scrubLocal());
    return runAt(index);
  };
  await runAt(2);
  assert.deepEqual(await scrubAndRunAt(3), [2, 'checkpoint-2-0a']);
  truncateSync(join(first, 'checkpoint-2-0a', LMDB_FILE), 100);
  assert.deepEqual(await scrubAndRunAt(4), [4, 'checkpoint-4-0a']);
  rmSync(join(first, 'checkpoint-4-0a', LMDB_FILE));
  assert.deepEqual(await scrubAndRunAt(5), [5, 'checkpoint-5-0a']);
});
