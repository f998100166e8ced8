import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type DatanodeInfoProto, StorageTypeProto } from '@rfs/protocol/messages';
import { chooseMoveTarget, findMisplacedReplicas } from './mover.js';

const { DISK, ARCHIVE, SSD } = StorageTypeProto;

test('the mover moves only as many replicas as the storage policy lacks of each storage type', () => {
  const moves = (types: StorageTypeProto[], policy: StorageTypeProto[]) =>
    findMisplacedReplicas([types.map((type) => ({ type }))], policy, 3).map(([{ type }, to]) => [type, to]);
  assert.deepEqual(moves([DISK, ARCHIVE, ARCHIVE], [DISK, ARCHIVE]), []);
  assert.deepEqual(moves([DISK, DISK, DISK], [SSD, DISK]), [[DISK, SSD]]);
  assert.deepEqual(moves([DISK, ARCHIVE], [ARCHIVE]), [[DISK, ARCHIVE]]);
  assert.deepEqual(moves([DISK, ARCHIVE, ARCHIVE, ARCHIVE], [ARCHIVE]), [], 'the namenode deletes the excess replica');
});

/** "a1" is the first datanode in rack a. */
const node = (name: string) => ({ id: { datanodeUuid: name }, location: name[0] }) as DatanodeInfoProto;

/** The target for the replica on the first holder. */
function targetOf(candidates: string, holders: string, isGroup = false): string | undefined {
  const held = holders.split(' ').map(node);
  const all = candidates.split(' ').map((name) => ({ info: node(name) }));
  return chooseMoveTarget(all, held[0]!, held, isGroup)?.info.id.datanodeUuid;
}

test('a moved replica stays on its datanode or rack if possible, and never goes to a datanode with another replica', () => {
  assert.equal(targetOf('c1 a2 a1', 'a1 b1 b2'), 'a1');
  assert.equal(targetOf('c1 a2', 'a1 b1 b2'), 'a2');
  assert.equal(targetOf('b1 b2', 'a1 b1 b2'), undefined);
});

test('a replica move does not reduce the rack fault tolerance of its block', () => {
  assert.equal(targetOf('b3', 'a1 b1 b2'), undefined);
  assert.equal(targetOf('b3', 'a1 a2 b1'), 'b3');
  assert.equal(targetOf('b2', 'a1 b1 c1', true), undefined);
  assert.equal(targetOf('b2', 'a1 a2 b1 c1', true), 'b2');
});
