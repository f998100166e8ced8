import type { BlockId, GenerationStamp, InodeId } from '@rfs/base/ids';
import {
  blockGroupId,
  type ErasureCodingPolicy,
  internalBlockBytes,
  internalBlockId,
} from '@rfs/protocol/erasure-coding';
import {
  type BlockManagerHarness,
  type TestReplica,
  testDatanodeIndexOf,
  testDatanodeUuid,
  testStorageId,
} from './cluster.fixture.js';

export const RS_3_2: ErasureCodingPolicy = {
  id: 64,
  name: 'RS-3-2-1k',
  codec: 'rs',
  dataUnits: 3,
  parityUnits: 2,
  cellSizeBytes: 1024,
};
export const TEST_GENERATION_STAMP = 1001 as GenerationStamp;

/** What the datanodes were told in one round of heartbeats. Each entry is [internal block, datanode]. */
export interface IssuedDatanodeCommands {
  readonly decoded: [number, number][];
  readonly copied: [number, number][];
  readonly deleted: [number, number][];
}

/** One RS-3-2 block group in a test cluster. By default its data units have three different lengths. */
export class TestBlockGroup {
  readonly id: BlockId;
  readonly lengthBytes: number;
  stamp = TEST_GENERATION_STAMP;
  private readonly cluster: BlockManagerHarness;

  constructor(cluster: BlockManagerHarness, groupNumber = 1, lengthBytes = 4 * 1024 + 100) {
    this.cluster = cluster;
    this.id = blockGroupId(groupNumber);
    this.lengthBytes = lengthBytes;
  }

  blockIndex(index: number): TestReplica & { readonly id: BlockId; readonly stamp: GenerationStamp } {
    return {
      id: internalBlockId(this.id, index),
      stamp: this.stamp,
      lengthBytes: internalBlockBytes(RS_3_2, this.lengthBytes, index),
    };
  }

  /** Internal block i is to be written to `datanodes[i]`. */
  allocate(datanodes: readonly number[], inode = 1): this {
    const expected = datanodes.map((i) => ({ datanodeUuid: testDatanodeUuid(i), storageId: testStorageId(i) }));
    this.cluster.blocks.events.blockAllocated(this.id, this.stamp, inode as InodeId, RS_3_2, expected);
    return this;
  }

  /** Writes the group as a client does: without its empty internal blocks. */
  write(datanodes: readonly number[] = [0, 1, 2, 3, 4], inode = 1): this {
    this.allocate(datanodes, inode);
    for (const [blockIndex, i] of datanodes.entries())
      if (this.blockIndex(blockIndex).lengthBytes > 0) this.receive(blockIndex, i);
    this.cluster.blocks.events.blockCompleted(this.id, this.stamp, this.lengthBytes);
    return this;
  }

  receive(blockIndex: number, datanode: number, deleteHint = ''): void {
    this.cluster.incremental(datanode, 'RECEIVED', this.blockIndex(blockIndex), deleteHint);
  }

  lose(blockIndex: number, datanode: number): void {
    this.cluster.incremental(datanode, 'DELETED', this.blockIndex(blockIndex));
  }

  spoil(blockIndex: number, datanode: number): void {
    this.cluster.blocks.reportBadBlock(
      this.blockIndex(blockIndex),
      testDatanodeUuid(datanode),
      testStorageId(datanode),
    );
  }

  /** What a reader is told, as "unit@datanode ...". */
  where(): string {
    const found = this.cluster.blocks.locations(this.id, undefined);
    return (
      found?.storages
        .map(({ datanode }, i) => `${found.blockIndices?.[i]}@${testDatanodeIndexOf(datanode)}`)
        .join(' ') ?? ''
    );
  }

  /** Lets a round of repairs pass, and collects the orders for all groups. */
  collectCommands(): IssuedDatanodeCommands {
    this.cluster.advance(3000);
    const orders: IssuedDatanodeCommands = { decoded: [], copied: [], deleted: [] };
    for (const [i, commands] of this.cluster.heartbeats()) {
      for (const command of commands) {
        if (command.kind === 'invalidate') for (const { id } of command.blocks) orders.deleted.push([this.id - id, i]);
        if (command.kind === 'transfer') {
          for (const { block, targets } of command.items) {
            for (const { datanode } of targets) orders.copied.push([this.id - block.id, testDatanodeIndexOf(datanode)]);
          }
        }
        if (command.kind !== 'reconstruct') continue;
        for (const { blockIndex, storage } of command.items.flatMap(({ targets }) => targets)) {
          orders.decoded.push([blockIndex, testDatanodeIndexOf(storage.datanode)]);
        }
      }
    }
    return orders;
  }
}
