import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TestDatanode } from '../../datanodes/datanode.fixture.js';
import { TestNamenodeGroup } from '../../node/group.fixture.js';
import { favoredDatanodes } from './favored-datanodes.js';

test('a client can name its preferred datanodes by address, by name, or by their host only', () => {
  const group = new TestNamenodeGroup();
  const { blocks } = group.node(1);
  for (const [at, uuid] of ['a', 'b', 'c'].entries()) new TestDatanode(blocks, group.clock, uuid, 9000 + at);
  const chosen = (...names: string[]): string[] => favoredDatanodes(blocks, names).map(({ uuid }) => uuid);
  assert.deepEqual(chosen('10.0.0.1:9002', '10.0.0.1:9000', '10.0.0.1:9002'), ['c', 'a']);
  assert.deepEqual(chosen('b:9001', 'c:1', 'a'), ['b', 'c', 'a']);
  assert.equal(chosen('10.0.0.1:1').length, 1);
  assert.deepEqual(chosen('10.0.0.2:9000', 'nobody:9000', ':', ''), []);
});
