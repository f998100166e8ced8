import assert from 'node:assert/strict';
import fs from 'node:fs';
import { type TestContext, test } from 'node:test';
import { crc32c } from '@rfs/base/checksum';
import { seededRandom } from '@rfs/base/system';
import { ErasureCoder } from '@rfs/client/erasure-coder';
import {
  asBlockGroupToken,
  asInternalBlockToken,
  blockGroupId,
  ecPolicyFromProto,
  internalBlockId,
} from '@rfs/protocol/erasure-coding';
import {
  BlockChecksumTypeProto,
  type BlockECReconstructionInfoProto,
  BlockOpResponseProto,
  OpBlockGroupChecksumProto,
  OpReadBlockProto,
  Status,
  StorageTypeProto,
} from '@rfs/protocol/messages';
import { EMPTY_TOKEN } from '@rfs/protocol/tokens';
import { Op } from '@rfs/protocol/transfer';
import { storeTestReplica } from '../../store/store.fixture.js';
import { ReconstructionDispatcher } from '../../workers/index.js';
import { TEST_BLOCK_KEYS, type TestSecuritySettings } from '../access.fixture.js';
import { connectToPeer } from '../handshake.js';
import { TEST_BLOCK_POOL_ID, TransferTestDatanode } from '../node.fixture.js';
import { blockFromProto } from '../proto-conversions.js';

const CELL = 64 * 1024;
const ecPolicy = {
  id: 64,
  name: 'RS-3-2-64k',
  schema: { codecName: 'rs', dataUnits: 3, parityUnits: 2, options: [] },
  cellSize: CELL,
};
const DATA = Buffer.from(seededRandom('groups').bytes(13 * CELL + 1000));
const ID = blockGroupId(1);
const UNLIMITED = { readBytesPerSecond: Number.POSITIVE_INFINITY, writeBytesPerSecond: Number.POSITIVE_INFINITY };

/** Internal block i is on datanode i. Datanodes 5 and 6 are empty. */
class Group {
  readonly nodes: readonly TransferTestDatanode[];
  readonly internalBlocks: Buffer[];
  readonly worker: ReconstructionDispatcher;
  private readonly block;

  private constructor(nodes: readonly TransferTestDatanode[], lengthBytes: number) {
    this.nodes = nodes;
    this.block = { poolId: TEST_BLOCK_POOL_ID, blockId: ID, generationStamp: 1001, numBytes: lengthBytes };
    const data = [0, 1, 2].map((index) =>
      DATA.subarray(0, lengthBytes).filter((_, at) => Math.floor(at / CELL) % 3 === index),
    );
    const coder = new ErasureCoder(ecPolicyFromProto(ecPolicy));
    const parity = coder.compute(
      new Map(data.map((internalBlock, index) => [index, [internalBlock]])),
      [3, 4],
      data[0]!.length,
    );
    this.internalBlocks = [...data.map((internalBlock) => Buffer.from(internalBlock)), ...parity];
    this.worker = new ReconstructionDispatcher(nodes[5]!.pool, UNLIMITED);
  }

  /** @param change may spoil the internal blocks before they are stored */
  static async start(
    t: TestContext,
    lengthBytes: number,
    security: TestSecuritySettings = {},
    change?: (internalBlocks: Buffer[]) => void,
  ): Promise<Group> {
    const nodes = await Promise.all(
      Array.from({ length: 7 }, (_, at) => TransferTestDatanode.start(`dn${at}`, ['DISK'], {}, security)),
    );
    t.after(() => Promise.all(nodes.map((node) => node.end())));
    const group = new Group(nodes, lengthBytes);
    change?.(group.internalBlocks);
    for (const [index, internalBlock] of group.internalBlocks.entries()) {
      if (internalBlock.length > 0)
        await storeTestReplica(nodes[index]!.store, group.internalBlock(index), internalBlock);
    }
    return group;
  }

  internalBlock(index: number) {
    return {
      ...blockFromProto(this.block),
      blockId: internalBlockId(ID, index),
      lengthBytes: this.internalBlocks[index]!.length,
    };
  }

  fileOf(node: number, index: number): string {
    const { store } = this.nodes[node]!;
    const view = store.view(internalBlockId(ID, index))!;
    return store.pathsAt(view.volume, view.blockId, view.generationStamp).data;
  }

  /** Resolves when the worker has executed the order. */
  async command(sources: number[], targets: number[], excluded: number[] = []): Promise<void> {
    const infos = (nodes: number[]) => ({ datanodes: nodes.map((at) => this.nodes[at]!.info) });
    const command: BlockECReconstructionInfoProto = {
      block: this.block,
      ecPolicy,
      sourceDnInfos: infos(sources),
      liveBlockIndices: Uint8Array.from(sources),
      excludeReconstructedIndices: Uint8Array.from(excluded),
      targetDnInfos: infos(targets),
      targetStorageTypes: { storageTypes: targets.map(() => StorageTypeProto.DISK) },
      targetStorageUuids: { storageUuids: targets.map(() => '') },
    };
    await this.worker.run(command, new AbortController().signal);
  }

  async assertGets(node: number, index: number): Promise<void> {
    await this.nodes[node]!.awaitEvent(
      `received ${internalBlockId(ID, index)}_1001 ${this.internalBlocks[index]!.length}`,
    );
    assert.ok(fs.readFileSync(this.fileOf(node, index)).equals(this.internalBlocks[index]!), `internal block ${index}`);
  }

  async checksum(sources: number[], requestedNumBytes: number, blockChecksumType: BlockChecksumTypeProto) {
    const { service } = this.nodes[6]!;
    const token = service.access.readToken(this.block);
    const connection = await connectToPeer(service, this.nodes[5]!.info.id, token, 60_000);
    connection.sendOp(Op.BLOCK_GROUP_CHECKSUM, OpBlockGroupChecksumProto, {
      header: { block: this.block, token },
      datanodes: { datanodes: sources.map((at) => this.nodes[at]!.info) },
      blockTokens: sources.map((index) => service.access.readToken(this.internalBlock(index))),
      ecPolicy,
      blockIndices: sources,
      requestedNumBytes,
      blockChecksumOptions: { blockChecksumType },
    });
    return connection.nextMessage(BlockOpResponseProto);
  }
}

const SECURITIES: Record<string, TestSecuritySettings> = {
  'an insecure cluster': {},
  'a cluster with SASL': { keys: TEST_BLOCK_KEYS, qops: ['auth-conf'] },
  'a cluster with encrypted transfers': { keys: TEST_BLOCK_KEYS, encrypts: true },
};

for (const [name, security] of Object.entries(SECURITIES)) {
  test(`two lost internal blocks are reconstructed on their targets, in ${name}`, async (t) => {
    const group = await Group.start(t, DATA.length, security);
    await group.command([4, 0, 2], [5, 6]);
    await group.assertGets(5, 1);
    await group.assertGets(6, 3);
    const { checksumResponse } = await group.checksum([0, 2, 3], DATA.length, BlockChecksumTypeProto.COMPOSITE_CRC);
    assert.equal(Buffer.from(checksumResponse!.blockChecksum).readUInt32BE(), crc32c(DATA));
  });
}

test('empty internal blocks and excluded internal blocks are not reconstructed', async (t) => {
  const group = await Group.start(t, 700);
  await group.command([4], [5, 6], [0]);
  await group.assertGets(5, 3);
  assert.deepEqual([group.worker.counters.internalBlocks, group.nodes[6]!.events], [1, []]);
});

test('a damaged source is replaced by another, and a dead target does not stop the other', async (t) => {
  const group = await Group.start(t, DATA.length);
  fs.writeFileSync(group.fileOf(0, 0), Buffer.from(group.internalBlocks[0]!).fill(0, 4 * CELL));
  await group.command([0, 1, 3, 4], [5]);
  await group.assertGets(5, 2);
  assert.equal(group.nodes[0]!.bad.length, 1);
  await group.nodes[0]!.die();
  await group.command([1, 2, 3], [0, 6]);
  await group.assertGets(6, 4);
  assert.equal(group.worker.counters.failed, 1);
});

test('an internal block that was decoded wrongly, or only in part, never becomes a replica', async (t) => {
  const group = await Group.start(t, DATA.length);
  const { compute } = ErasureCoder.prototype;
  const faultyCompute = t.mock.method(ErasureCoder.prototype, 'compute');
  faultyCompute.mock.mockImplementationOnce(function (this: ErasureCoder, ...args) {
    const cells = compute.apply(this, args);
    cells[1]![77]! ^= 1;
    return cells;
  }, 2);
  await group.command([1, 2, 3], [5, 6]);
  fs.truncateSync(group.fileOf(1, 1), 4 * CELL);
  await group.command([1, 2, 3], [0]);
  assert.deepEqual(group.worker.counters, { ...group.worker.counters, internalBlocks: 0, failed: 2, invalid: 1 });
  assert.deepEqual(
    [5, 6].map((at) => group.nodes[at]!.store.finalizedCount),
    [0, 0],
  );
});

test('a reconstruction command without targets verifies the parity, and a mismatch causes no deletion', async (t) => {
  for (const flip of [0, 1]) {
    const group = await Group.start(t, DATA.length, {}, (internalBlocks) => {
      internalBlocks[1]![4 * CELL + 999]! ^= flip;
    });
    await group.command([0, 1, 2, 3, 4], []);
    assert.deepEqual(group.worker.counters, { ...group.worker.counters, parityChecks: 1, parityMismatches: flip });
    assert.deepEqual(
      [group.worker.parity.message],
      [flip ? { mismatches: [{ groupId: ID, suspect: 1 }], consistent: [] } : { mismatches: [], consistent: [ID] }],
    );
    assert.deepEqual(
      group.nodes.flatMap(({ bad }) => bad),
      [],
    );
  }
});

test('the checksums of a group and of its prefixes are the same when internal blocks are missing', async (t) => {
  const group = await Group.start(t, DATA.length);
  const { MD5CRC, COMPOSITE_CRC } = BlockChecksumTypeProto;
  for (const length of [1, CELL, CELL + 513, 12 * CELL, DATA.length - 1, DATA.length]) {
    for (const type of [MD5CRC, COMPOSITE_CRC]) {
      const { checksumResponse: whole } = await group.checksum([0, 1, 2, 3, 4], length, type);
      assert.deepEqual((await group.checksum([2, 3, 4], length, type)).checksumResponse, whole);
      if (type === COMPOSITE_CRC)
        assert.equal(Buffer.from(whole!.blockChecksum).readUInt32BE(), crc32c(DATA.subarray(0, length)));
    }
  }
  assert.match((await group.checksum([3, 4], 5, MD5CRC)).message!, /only 2 of 3 internal blocks/);
  assert.match((await group.checksum([0, 1, 2], DATA.length + 1, MD5CRC)).message!, /does not fit/);
});

test('an internal block is served only to a reader that knows the layout of its group', async (t) => {
  const groupBytes = CELL + 1;
  const { nodes } = await Group.start(t, groupBytes);
  const ofInternalBlock = asInternalBlockToken(EMPTY_TOKEN, CELL, groupBytes);
  const read = async (numBytes: number, token = ofInternalBlock) => {
    const connection = await connectToPeer(nodes[6]!.service, nodes[0]!.info.id, token, 60_000);
    const block = { poolId: TEST_BLOCK_POOL_ID, blockId: ID, generationStamp: 1001, numBytes };
    const header = { baseHeader: { block, token }, clientName: 'reader' };
    connection.sendOp(Op.READ_BLOCK, OpReadBlockProto, { header, offset: 0, len: 1 });
    return connection.nextMessage(BlockOpResponseProto).finally(() => connection.end());
  };
  assert.equal((await read(CELL)).status, Status.SUCCESS, "Hadoop's client names the length of the internal block");
  assert.equal((await read(groupBytes)).status, Status.SUCCESS, 'hdfs-native names the length of the group');
  const [asReplicated, withOtherLayout] = [await read(CELL, asBlockGroupToken(EMPTY_TOKEN)), await read(CELL / 2)];
  for (const { message } of [asReplicated, withOtherLayout])
    assert.match(message!, /the reader expects another layout/);
  const inSnapshot = await read(CELL / 2, asInternalBlockToken(EMPTY_TOKEN, CELL / 2, CELL));
  assert.equal(inSnapshot.status, Status.SUCCESS, 'a snapshot has the lengths from before the group grew');
});
