import assert from 'node:assert/strict';
import { test } from 'node:test';
import { blockGroupId, internalBlockId } from '@rfs/protocol/erasure-coding';
import { type DatanodeInfoProto, StorageTypeProto } from '@rfs/protocol/messages';
import { toMovableBlock } from './listed-block.js';
import { type BalancerDatanode, StorageGroup } from './model.js';
import { BalancerSourceNode, ReplicaMoveScheduler } from './moves.js';

const { DISK } = StorageTypeProto;
/** The letter is the rack. */
const NODES = new Map(
  ['a1', 'a2', 'a3', 'b1', 'b2', 'b3', 'c1', 'c2'].map((uuid): [string, BalancerDatanode] => [
    uuid,
    { uuid, rack: uuid[0]!, info: {} as DatanodeInfoProto },
  ]),
);
const LISTED = {
  block: { blockId: blockGroupId(1), genStamp: 1, numBytes: 1024 + 7 },
  datanodeUuids: ['a1', 'a2', 'b1', 'b2', 'c1'],
  storageUuids: [],
  storageTypes: [DISK, DISK, DISK, DISK, DISK],
  indices: Uint8Array.of(1, 0, 2, 3, 4),
  dataBlockNum: 2,
  cellSize: 1024,
};

function move(from: string, to: string, moves = new ReplicaMoveScheduler({ perNode: 9, all: 9 })) {
  const [source, target] = [from, to].map((uuid) => new StorageGroup(NODES.get(uuid)!, DISK, 0, 1e9));
  const sourceNode = new BalancerSourceNode(source!, [{ source: source!, target: target!, leftBytes: 1e9 }]);
  moves.offer(sourceNode, [toMovableBlock(LISTED, source!.node, NODES)]);
  return moves.next(sourceNode, 0);
}

test('for a block group, the source datanode moves its own internal block, and is the only possible proxy', () => {
  const { block, proxy } = move('a1', 'c2')!;
  assert.deepEqual([block.id, block.bytes, proxy.uuid], [internalBlockId(blockGroupId(1), 1), 7, 'a1']);
});

test('an internal block moves neither to a datanode with another one, nor to a rack that would exceed its source rack', () => {
  assert.deepEqual(
    ['a2', 'a3', 'b3', 'c1', 'c2'].filter((to) => move('a1', to)),
    ['a3', 'c2'],
  );
  assert.equal(move('c1', 'a3'), undefined);
});

test('only one internal block of a group moves in an iteration', () => {
  const moves = new ReplicaMoveScheduler({ perNode: 9, all: 9 });
  assert.ok(move('a1', 'c2', moves));
  assert.equal(move('b1', 'c2', moves), undefined);
});
