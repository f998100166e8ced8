import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DatanodeCommandProto_Type as CommandType, StorageTypeProto } from '@rfs/protocol/messages';
import { MAX_REPAIR_TASKS } from '@rfs/protocol/transfer';
import { RepairQueue } from './repair-queue.js';

const blockOf = (blockId: number) => ({ poolId: 'BP-1', blockId, generationStamp: 1001 });
const range = (length: number) => Array.from({ length }, (_, id) => id);
const NO_DATANODES = { datanodes: [] };

function pulls(ids: readonly number[]) {
  const all = ids.map((id) => ({ block: blockOf(id), sources: NO_DATANODES, storageType: StorageTypeProto.DISK }));
  return { cmdType: CommandType.RfsPullCommand, rfsPullCmd: { pulls: all } };
}

/** A command for a group of RS-3-2. */
function reconstruction(blockId: number, targetCount: number) {
  const id = { ipAddr: '', hostName: '', datanodeUuid: '', xferPort: 1, infoPort: 2, ipcPort: 3 };
  const info = {
    block: blockOf(blockId),
    ecPolicy: { id: 2 },
    sourceDnInfos: NO_DATANODES,
    liveBlockIndices: new Uint8Array(0),
    targetDnInfos: { datanodes: range(targetCount).map(() => ({ id })) },
    targetStorageTypes: { storageTypes: [] },
    targetStorageUuids: { storageUuids: [] },
  };
  const blkECReconstructionCmd = { blockECReconstructioninfo: [info] };
  return { cmdType: CommandType.BlockECReconstructionCommand, blkECReconstructionCmd };
}

function newQueue(volumeCount = 1) {
  const started = new Map<number, { signal: AbortSignal; done: (succeeded: boolean) => void }>();
  const load = { copies: 0, reconstructionXmits: 0 };
  const queue = new RepairQueue({
    maxReconstructions: 2,
    xmitsWeight: 1,
    volumeCount: () => volumeCount,
    run: ({ command }, signal, done) => started.set(command.block.blockId, { signal, done }),
    onLoad: (gauge, change) => {
      load[gauge] += change;
    },
  });
  return { queue, started, load };
}

test('tasks start in order, four per volume, and a task beyond the limit of the queue fails', () => {
  const { queue, started } = newQueue(3);
  queue.execute('', pulls(range(MAX_REPAIR_TASKS + 1)));
  started.get(5)!.done(true);
  assert.deepEqual([...started.keys()], range(13));
  assert.deepEqual(queue.status('', true).failed, [MAX_REPAIR_TASKS]);
});

test('a failure is reported once, to the active namenode of the nameservice that commanded the task', () => {
  const { queue, started } = newQueue();
  queue.execute('ns1', pulls([1, 2, 3]));
  queue.execute('ns2', pulls([4]));
  started.get(1)!.done(true);
  started.get(2)!.done(false);
  assert.deepEqual(queue.status('ns2', true), { inProgress: [4], failed: [] });
  assert.deepEqual(queue.status('ns1', false), { inProgress: [3], failed: [] });
  assert.deepEqual(queue.status('ns1', true), { inProgress: [3], failed: [2] });
  assert.deepEqual(queue.status('ns1', true), { inProgress: [3], failed: [] });
});

test('a nameservice cancels only its own tasks, and a cancelled task is no failure', () => {
  const { queue, started, load } = newQueue();
  queue.execute('ns1', pulls(range(10)));
  const cancel = { cmdType: CommandType.RfsCancelRepairsCommand, rfsCancelRepairsCmd: { blockIds: [0, 8] } };
  for (const nameservice of ['ns2', 'ns1']) {
    queue.execute(nameservice, cancel);
    assert.equal(started.get(0)!.signal.aborted, nameservice === 'ns1');
  }
  started.get(0)!.done(false);
  assert.deepEqual(queue.status('ns1', true), { inProgress: [1, 2, 3, 4, 5, 6, 7, 9], failed: [] });
  assert.equal(load.copies, 8);
});

test('reconstructions have their own limit and weight, and a parity check has no weight', () => {
  const { queue, started, load } = newQueue();
  for (const command of [reconstruction(1, 1), reconstruction(2, 0), reconstruction(3, 1), pulls([4])])
    queue.execute('', command);
  assert.deepEqual([[...started.keys()], load], [[1, 2, 4], { copies: 1, reconstructionXmits: 6 }]);
  for (const { done } of started.values()) done(true);
  assert.deepEqual([started.size, load], [4, { copies: 0, reconstructionXmits: 0 }]);
});

test('stop waits for the running tasks, and starts no others', (t) => {
  const { queue, started } = newQueue();
  const onStopped = t.mock.fn();
  queue.execute('', pulls(range(10)));
  queue.stop(onStopped);
  for (const { signal, done } of started.values()) {
    assert.deepEqual([signal.aborted, onStopped.mock.callCount()], [true, 0]);
    done(false);
  }
  assert.deepEqual([started.size, onStopped.mock.callCount()], [8, 1]);
});
