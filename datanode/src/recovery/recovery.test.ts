import assert from 'node:assert/strict';
import fs from 'node:fs';
import { type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import type { GenerationStamp } from '@rfs/base/ids';
import { silentLogger } from '@rfs/base/log';
import { seededRandom, systemClock, VirtualClock } from '@rfs/base/system';
import { blockGroupId, internalBlockId } from '@rfs/protocol/erasure-coding';
import { refusalError } from '@rfs/protocol/exceptions';
import type {
  BlockProto,
  CommitBlockSynchronizationRequestProto,
  DatanodeIDProto,
  RecoveringBlockProto,
} from '@rfs/protocol/messages';
import { IpcFixture, TEST_SUPERUSER } from '../ipc/ipc.fixture.js';
import { checksumsOf, type ReplicaRecoveryInfo } from '../store/index.js';
import {
  createTestReplica,
  makeTestBlock,
  readTestReplicaContent,
  seededBytes,
  storeTestReplica,
  TEST_CHECKSUM_FORMAT,
} from '../store/store.fixture.js';
import { blockToProto } from '../transfer/index.js';
import { planRecovery } from './block-recovery.js';
import { recoverBlock } from './recover.js';
import { LocalRecoveryPeer, type RecoveryPeer, RemoteRecoveryPeer } from './recovery-peer.js';

const REMOTE = {
  user: TEST_SUPERUSER,
  clock: systemClock,
  random: seededRandom(1),
  timeoutMs: 60_000,
  useHostname: false,
};
const NO_TOKEN = { identifier: new Uint8Array(0), password: new Uint8Array(0), kind: '', service: '' };

function command(
  ids: readonly DatanodeIDProto[],
  blockId: number,
  recoveryId: number,
  truncateBlock?: BlockProto,
): RecoveringBlockProto {
  return {
    newGenStamp: recoveryId,
    block: {
      b: blockToProto(makeTestBlock(blockId)),
      offset: 0,
      locs: ids.map((id) => ({ id })),
      corrupt: false,
      blockToken: NO_TOKEN,
      isCached: [],
      storageTypes: [],
      storageIDs: [],
      blockTokens: [],
    },
    ...(truncateBlock === undefined ? {} : { truncateBlock }),
  };
}

/** Three datanodes. The first one is the primary. */
async function cluster(): Promise<readonly [IpcFixture, IpcFixture, IpcFixture]> {
  return [await IpcFixture.start('a'), await IpcFixture.start('b'), await IpcFixture.start('c')];
}

async function recover(
  primary: IpcFixture,
  of: RecoveringBlockProto,
): Promise<CommitBlockSynchronizationRequestProto | undefined> {
  let committed: CommitBlockSynchronizationRequestProto | undefined;
  await recoverBlock(of, {
    log: silentLogger,
    clock: systemClock,
    isSilent: () => false,
    peerFor: (id) =>
      id.datanodeUuid === primary.id.datanodeUuid
        ? new LocalRecoveryPeer(primary.replicas.store)
        : new RemoteRecoveryPeer(id, REMOTE),
    commit: async (request) => {
      committed = request;
    },
  });
  return committed;
}

test('after a writer has disappeared, its replicas get the same content on all datanodes', async () => {
  const nodes = await cluster();
  const data = seededBytes(4000);
  for (const [index, length] of [3000, 2500, 4000].entries()) {
    const writer = await createTestReplica(nodes[index]!.replicas.store, makeTestBlock(5));
    await writer.write(data.subarray(0, length), checksumsOf(TEST_CHECKSUM_FORMAT, data.subarray(0, length)));
  }
  const ids = nodes.map((node) => node.id);
  const committed = await recover(nodes[0], command(ids, 5, 1002));
  assert.deepEqual(committed, {
    block: blockToProto(makeTestBlock(5)),
    newGenStamp: 1002,
    newLength: 2500,
    closeFile: true,
    deleteBlock: false,
    newTaragets: ids,
    newTargetStorages: nodes.map(({ replicas }) => replicas.store.volumes[0]?.storageId),
  });
  for (const { replicas } of nodes) {
    assert.deepEqual(await readTestReplicaContent(replicas.store, 5), data.subarray(0, 2500));
    const view = replicas.store.view(makeTestBlock(5).blockId);
    assert.deepEqual([view?.state, view?.generationStamp], ['FINALIZED', 1002]);
  }
  for (const node of nodes) await node.end();
});

test('only the intact prefix of a torn replica counts, unless no replica has the recorded bytes', async (t) => {
  const nodes = await cluster();
  t.after(() => Promise.all(nodes.map((node) => node.end())));
  const ids = nodes.map((node) => node.id);
  const data = seededBytes(4000);
  const cases = [
    { shortBytes: 2500, recordedBytes: 0, expected: [2500, [ids[0]]] },
    { shortBytes: 700, recordedBytes: 1024, expected: [1024, [ids[1]]] },
    { shortBytes: 700, recordedBytes: 1025, expected: [4000, [ids[1]]] },
  ];
  for (const [at, { shortBytes, recordedBytes, expected }] of cases.entries()) {
    const block = makeTestBlock(at + 1);
    for (const [index, left] of [data.subarray(0, shortBytes), Buffer.from(data).fill(0, 1024, 2048)].entries()) {
      const { store } = nodes[index]!.replicas;
      await storeTestReplica(store, block, data.subarray(0, left.length));
      const paths = await store.pathsOf(store.view(block.blockId)!);
      fs.writeFileSync(paths.data, left);
      fs.utimesSync(paths.data, 0, 0);
    }
    const recovery = command(ids, block.blockId, 1002);
    recovery.block.b.numBytes = recordedBytes;
    const committed = await recover(nodes[0], recovery);
    assert.deepEqual([committed?.newLength, committed?.newTaragets], expected);
  }
});

test('datanodes that do not respond or do not have the block are left out', async () => {
  const nodes = await cluster();
  for (const node of nodes.slice(0, 2)) await storeTestReplica(node.replicas.store, makeTestBlock(6), seededBytes(700));
  const ids = nodes.map((node) => node.id);
  await nodes[1].hangUp();
  const committed = await recover(nodes[0], command(ids, 6, 1002));
  assert.deepEqual([committed?.newLength, committed?.newTaragets], [700, [ids[0]]]);
  for (const node of nodes) await node.end();
});

test('a block without any data on any datanode is deleted', async () => {
  const nodes = await cluster();
  await createTestReplica(nodes[1].replicas.store, makeTestBlock(7));
  const committed = await recover(
    nodes[0],
    command(
      nodes.map((node) => node.id),
      7,
      1002,
    ),
  );
  assert.deepEqual([committed?.deleteBlock, committed?.newLength, committed?.newTaragets], [true, 0, []]);
  for (const node of nodes) await node.end();
});

test('a block is not deleted while a datanode that may have it does not respond', async () => {
  const nodes = await cluster();
  const ids = nodes.map((node) => node.id);
  await createTestReplica(nodes[0].replicas.store, makeTestBlock(7));
  await nodes[1].hangUp();
  await assert.rejects(recover(nodes[0], command(ids, 7, 1002)), /1 of 3 datanodes do not respond/);
  for (const node of nodes) await node.end();
});

test('a stale replica does not hold up a recovery, but prevents the deletion of the block', async (t) => {
  const nodes = await cluster();
  t.after(() => Promise.all(nodes.map((node) => node.end())));
  const ids = nodes.map((node) => node.id);
  for (const id of [7, 8]) await storeTestReplica(nodes[1].replicas.store, makeTestBlock(id, 1000), seededBytes(500));
  const writer = await createTestReplica(nodes[0].replicas.store, makeTestBlock(7));
  await writer.write(seededBytes(700), checksumsOf(TEST_CHECKSUM_FORMAT, seededBytes(700)));
  await writer.stop();
  await nodes[0].replicas.crash();
  const committed = await recover(nodes[0], command(ids, 7, 1002));
  assert.deepEqual([committed?.newLength, committed?.newTaragets], [700, [ids[0]]]);
  await assert.rejects(recover(nodes[0], command(ids, 8, 1002)), /1 of 3 datanodes/);
});

test('an older recovery does not disturb a newer one', async () => {
  const nodes = await cluster();
  const ids = nodes.map((node) => node.id);
  for (const node of nodes) await storeTestReplica(node.replicas.store, makeTestBlock(8), seededBytes(700));
  await new RemoteRecoveryPeer(ids[2]!, REMOTE).init(command(ids, 8, 1005));
  assert.equal(await recover(nodes[0], command(ids, 8, 1004)), undefined);
  assert.equal((await recover(nodes[0], command(ids, 8, 1006)))?.newGenStamp, 1006);
  for (const node of nodes) await node.end();
});

test('truncate shortens a replica in place, or copies it when a snapshot needs the old block', async () => {
  const nodes = await cluster();
  const ids = nodes.map((node) => node.id);
  const data = seededBytes(3000);
  for (const id of [9, 10])
    for (const node of nodes) await storeTestReplica(node.replicas.store, makeTestBlock(id), data);
  const inPlace = await recover(nodes[0], command(ids, 9, 1002, { blockId: 9, genStamp: 1002, numBytes: 1000 }));
  const copied = await recover(nodes[0], command(ids, 10, 1002, { blockId: 11, genStamp: 1002, numBytes: 777 }));
  assert.deepEqual([inPlace?.newLength, copied?.newLength], [1000, 777]);
  for (const { replicas } of nodes) {
    assert.deepEqual(await readTestReplicaContent(replicas.store, 9), data.subarray(0, 1000));
    assert.deepEqual(await readTestReplicaContent(replicas.store, 10), data);
    assert.deepEqual(await readTestReplicaContent(replicas.store, 11), data.subarray(0, 777));
  }
  for (const node of nodes) await node.end();
});

function candidate(originalState: ReplicaRecoveryInfo['originalState'], lengthBytes: number, stamp = 1001) {
  const generationStamp = stamp as GenerationStamp;
  return { info: { ...makeTestBlock(1), generationStamp, originalState, lengthBytes } satisfies ReplicaRecoveryInfo };
}

test('block recovery uses finalized replicas first, then RBW replicas, then RWR replicas', () => {
  const [finalized, same, short, left, leftShort] = [
    candidate('FINALIZED', 10),
    candidate('RBW', 10),
    candidate('RBW', 8),
    candidate('RWR', 9),
    candidate('RWR', 7),
  ];
  assert.deepEqual(planRecovery([short, left, finalized, same]), { participants: [finalized, same], lengthBytes: 10 });
  assert.deepEqual(planRecovery([left, short, same]), { participants: [short, same], lengthBytes: 8 });
  assert.deepEqual(planRecovery([left, leftShort]), { participants: [left], lengthBytes: 9 });
  const cut = candidate('FINALIZED', 6);
  assert.deepEqual(planRecovery([cut, left]), { participants: [left], lengthBytes: 9 }, 'a power loss has cut it');
  assert.deepEqual(planRecovery([cut, same]), { participants: [same], lengthBytes: 10 });
  const tooShort = candidate('FINALIZED', 5);
  assert.deepEqual(planRecovery([finalized, cut, tooShort], 6), { participants: [finalized, cut], lengthBytes: 6 });
  const forged = candidate('RBW', 12);
  assert.deepEqual(planRecovery([forged, finalized], 6), { participants: [finalized], lengthBytes: 6 });
});

test('a recovery keeps the length that a snapshot has recorded, if a replica has it', () => {
  const [short, long, longest] = [candidate('RBW', 248), candidate('RBW', 272), candidate('RBW', 300)];
  const planFor = (recordedBytes: number) => planRecovery([short, long, longest], undefined, recordedBytes);
  assert.deepEqual(planFor(272), { participants: [long, longest], lengthBytes: 272 });
  for (const recordedBytes of [248, 301])
    assert.deepEqual(planFor(recordedBytes), { participants: [short, long, longest], lengthBytes: 248 });
});

test('after a recovery that was interrupted at its end, the next one loses neither replicas nor data', () => {
  const renewed = candidate('FINALIZED', 10, 1002);
  const others = [candidate('FINALIZED', 10), candidate('RBW', 10)];
  assert.deepEqual(planRecovery([renewed, ...others]), { participants: [renewed, ...others], lengthBytes: 10 });
  const longer = candidate('RBW', 12);
  assert.deepEqual(planRecovery([renewed, longer]), { participants: [renewed, longer], lengthBytes: 10 }, 'it is cut');
  const whole = candidate('FINALIZED', 12);
  assert.deepEqual(
    planRecovery([renewed, whole]),
    { participants: [whole], lengthBytes: 12 },
    'a crash had cut the other one',
  );
});

test('nothing is committed when no replica could be updated', async () => {
  const refusing = (at: 'init' | 'update'): RecoveryPeer => {
    const refuse = () => Promise.reject(refusalError('IOException', `no ${at}`));
    const info: ReplicaRecoveryInfo = { ...makeTestBlock(1), originalState: 'RBW', lengthBytes: 5 };
    return { init: at === 'init' ? refuse : async () => info, update: refuse, close: () => undefined };
  };
  const id = { ipAddr: '127.0.0.1', hostName: 'host', datanodeUuid: 'x', xferPort: 1, infoPort: 2, ipcPort: 3 };
  const attempt = (at: 'init' | 'update') =>
    recoverBlock(command([id, id], 1, 1002), {
      log: silentLogger,
      clock: systemClock,
      isSilent: () => false,
      peerFor: () => refusing(at),
      commit: () => assert.fail('committed'),
    });
  await assert.rejects(attempt('init'), /All datanodes failed/);
  await assert.rejects(attempt('update'), /Cannot recover/);
});

/**
 * Recovers a group of XOR-2-1 with cells of 1024 bytes, whose internal blocks have these lengths. -1 is a silent
 * datanode. The internal block `staleIndex` has an old generation stamp.
 */
async function recoverGroup(t: TestContext, lengths: readonly number[], ackedBytes = 0, staleIndex = -1) {
  const nodes = await cluster();
  t.after(() => Promise.all(nodes.map((node) => node.end())));
  for (const [index, length] of lengths.entries()) {
    if (length < 0) await nodes[index]!.hangUp();
    if (length <= 0) continue;
    const writer = await createTestReplica(
      nodes[index]!.replicas.store,
      makeTestBlock(internalBlockId(blockGroupId(1), index), index === staleIndex ? 1000 : 1001),
    );
    await writer.write(seededBytes(length), checksumsOf(TEST_CHECKSUM_FORMAT, seededBytes(length)));
  }
  const ecPolicy = { id: 64, cellSize: 1024, schema: { codecName: 'xor', dataUnits: 2, parityUnits: 1, options: [] } };
  const reversed = command(nodes.map(({ id }) => id).reverse(), blockGroupId(1), 1002);
  reversed.block.b.numBytes = ackedBytes;
  const committed = await recover(nodes[0], { ...reversed, ecPolicy, blockIndices: Uint8Array.of(2, 1, 0) });
  const views = nodes.map(({ replicas }, index) => replicas.store.view(internalBlockId(blockGroupId(1), index)));
  return {
    length: committed?.deleteBlock ? (committed.rfsIsConclusive ? 'deleted at once' : 'deleted') : committed?.newLength,
    holders: committed?.newTaragets.map(({ datanodeUuid }) =>
      nodes.findIndex(({ id }) => id.datanodeUuid === datanodeUuid),
    ),
    finalized: views.map((view) => (view?.state === 'FINALIZED' ? view.lengthBytes : 0)),
  };
}

test('a block group keeps the whole stripes that enough internal blocks have', async (t) => {
  assert.deepEqual(await recoverGroup(t, [4096, 1500, 2500]), {
    length: 4096,
    holders: [0, -1, 2],
    finalized: [2048, 0, 2048],
  });
  assert.deepEqual(await recoverGroup(t, [1024, 3000, -1]), {
    length: 2048,
    holders: [0, 1, -1],
    finalized: [1024, 1024, 0],
  });
});

test('the cells of a partial last stripe are not taken for a whole one', async (t) => {
  assert.equal((await recoverGroup(t, [2048, 1500, 2048])).length, 2048);
  assert.equal((await recoverGroup(t, [2048, -1, 2048])).length, 2048, 'the silent datanode may have a short cell');
  assert.equal((await recoverGroup(t, [2048, -1, 2048], 4096)).length, 4096, 'the writer has told the namenode');
  assert.equal((await recoverGroup(t, [1024, 500, 1024])).length, 'deleted');
});

test('a block group without a whole stripe is deleted, unless a silent datanode may complete one', async (t) => {
  assert.equal((await recoverGroup(t, [1024, 500, 0])).length, 'deleted at once');
  assert.equal((await recoverGroup(t, [500, 0, -1])).length, 'deleted at once');
  await assert.rejects(recoverGroup(t, [1024, 500, -1]), /1 datanodes that may have stripes/);
});

test('a stale internal block does not hold up the recovery of a group without a whole stripe', async (t) => {
  assert.equal((await recoverGroup(t, [1024, 500, 1024], 0, 2)).length, 'deleted');
  assert.equal((await recoverGroup(t, [500, -1, 1024], 0, 2)).length, 'deleted');
  await assert.rejects(recoverGroup(t, [1024, -1, 1024], 0, 2), /1 datanodes that may have stripes/);
});

test('a recovery goes on without a datanode only if it is silent and the others have all acknowledged bytes', async () => {
  for (const [isSilent, others, early] of [
    [true, [candidate('RBW', 900), candidate('RWR', 500)], true],
    [false, [candidate('RBW', 900), candidate('RBW', 900)], false],
    [true, [candidate('RWR', 500), candidate('RWR', 500)], false],
    [true, [candidate('FINALIZED', 500), candidate('RWR', 500)], false],
  ] as const) {
    const clock = new VirtualClock();
    const late = new Promise<ReplicaRecoveryInfo>((resolve) =>
      clock.setTimer(30_000, () => resolve(candidate('FINALIZED', 900).info)),
    );
    const ids = ['0', '1', '2'].map((datanodeUuid) => ({ datanodeUuid }) as DatanodeIDProto);
    const lengths: number[] = [];
    const recovered = recoverBlock(command(ids, 1, 1002), {
      log: silentLogger,
      clock,
      isSilent: (uuid) => isSilent && uuid === '2',
      peerFor: ({ datanodeUuid }) => ({
        init: async () => others[Number(datanodeUuid)]?.info ?? late,
        update: async () => 'DS',
        close: () => {},
      }),
      commit: async ({ newLength }) => void lengths.push(newLength),
    });
    await setImmediate();
    clock.advance(1000);
    await setImmediate();
    assert.equal(lengths.length > 0, early);
    clock.advance(30_000);
    await recovered;
    assert.deepEqual(lengths, [900]);
  }
});

test('only an empty replica that is still being written proves that an unreachable datanode has nothing', async () => {
  const ids = ['0', '1'].map((datanodeUuid) => ({ datanodeUuid }) as DatanodeIDProto);
  const recoverWith = async (info: ReplicaRecoveryInfo | null, members = ids, knownBytes = 0) => {
    let committed: CommitBlockSynchronizationRequestProto | undefined;
    const recovering = command(members, 1, 1002);
    recovering.block.b.numBytes = knownBytes;
    await recoverBlock(recovering, {
      log: silentLogger,
      clock: systemClock,
      isSilent: () => false,
      peerFor: (id) => ({
        init: async () => (id === ids[0] ? info : Promise.reject(new Error('unreachable'))),
        update: () => assert.fail('updated'),
        close: () => {},
      }),
      commit: async (request) => {
        committed = request;
      },
    });
    return [committed?.deleteBlock, committed?.rfsIsConclusive];
  };
  const empty = candidate('RBW', 0).info;
  assert.deepEqual(await recoverWith(empty), [true, true]);
  await assert.rejects(recoverWith(empty, ids, 100), /do not respond/);
  for (const info of [null, candidate('RWR', 0).info, { ...empty, generationStamp: 1000 as GenerationStamp }]) {
    await assert.rejects(recoverWith(info), /do not respond/);
    assert.deepEqual(await recoverWith(info, ids.slice(0, 1)), [true, false]);
  }
});

test('restarted replicas do not decide a recovery while a datanode has not registered with the namenode', async () => {
  const id = { datanodeUuid: '0' } as DatanodeIDProto;
  const recovery = recoverBlock(
    { ...command([id], 1, 1002), rfsUnregistered: 1 },
    {
      log: silentLogger,
      clock: systemClock,
      isSilent: () => false,
      peerFor: () => ({
        init: async () => candidate('RWR', 100).info,
        update: () => assert.fail('updated'),
        close: () => {},
      }),
      commit: () => assert.fail('committed'),
    },
  );
  await assert.rejects(recovery, /1 of 2 datanodes do not respond/);
});
