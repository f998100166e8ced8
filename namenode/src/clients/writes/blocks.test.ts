import assert from 'node:assert/strict';
import { test } from 'node:test';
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
