import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { DatanodeInfoProto, ExtendedBlockProto } from '@rfs/protocol/messages';
import { TestDatanode } from '../../datanodes/datanode.fixture.js';
import { TestNamenodeGroup } from '../../node/group.fixture.js';

test('a retried addBlock returns its block, even if no datanode could take a new one', () => {
  const node = new TestNamenodeGroup().node(1);
  const { uuid } = new TestDatanode(node.blocks, node.cluster.clock);
  const file = { src: '/f', clientName: 'ann' };
  const options = { masked: { perm: 0o644 }, createFlag: 1, createParent: true, replication: 1, blockSize: 1 << 20 };
  node.call('create', { ...file, ...options, cryptoProtocolVersion: [] });
  const addBlock = () => node.call('addBlock', { ...file, excludeNodes: [], favoredNodes: [], flags: [] });
  const first = addBlock().response?.block.b;
  assert.ok(first !== undefined);
  node.blocks.setDecommissioning(node.blocks.datanodes.get(uuid)!, true, node.cluster.clock.monotonicMs());
  assert.deepEqual(addBlock().response?.block.b, first);
});

test('a new block gets an excluded datanode that has returned, if it needs one and no attempt has failed', () => {
  const node = new TestNamenodeGroup().node(1);
  const { clock } = node.cluster;
  const start = (at: number) => new TestDatanode(node.blocks, clock, `dn${at}`, 9000 + at);
  for (const at of [0, 1]) start(at);
  const file = { src: '/f', clientName: 'ann' };
  const options = { masked: { perm: 0o644 }, createFlag: 1, createParent: true, replication: 2, blockSize: 1 << 20 };
  node.call('create', { ...file, ...options, cryptoProtocolVersion: [] });
  const addBlock = (previous?: ExtendedBlockProto, excludeNodes: DatanodeInfoProto[] = []) =>
    node.call('addBlock', { ...file, previous, excludeNodes, favoredNodes: [], flags: [] }).response!.block;
  const first = addBlock();
  const excluded = first.locs.filter(({ id }) => id.datanodeUuid === 'dn0');
  clock.advance(10);
  start(0);
  const previous = { ...first.b, numBytes: 1 << 20 };
  const second = addBlock(previous, excluded);
  assert.equal(second.locs.length, 2);
  node.call('abandonBlock', { b: second.b, src: file.src, holder: file.clientName });
  assert.equal(addBlock(previous, excluded).locs.length, 1);
});
