import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeSlowPeers } from '../clients/proto-conversion/datanodes.js';
import { TestNamenodeGroup } from '../node/group.fixture.js';
import { TestDatanode } from './datanode.fixture.js';

const KEPT_MS = 3 * 30 * 60_000;
const NUMBERS = { aggregateLatency: 75, median: 1, mad: 0, upperLimitLatency: 5 };

test('a datanode counts as slow for three intervals after another one has reported it', () => {
  const { clock, nodes } = new TestNamenodeGroup();
  const [node] = nodes;
  const datanode = new TestDatanode(node!.blocks, clock);
  const slow = () => node!.call('getSlowDatanodeReport', {}).response!.datanodeInfoProto.length;
  const report = (dataNodeId: string, numbers = NUMBERS) =>
    datanode.beat({ slowPeers: decodeSlowPeers([{ dataNodeId, ...numbers }]) });

  for (const unknownAddress of ['', '10.0.0.1', '10.0.0.1:1', '10.0.0.2:9864', 'x'.repeat(100)]) report(unknownAddress);
  report('10.0.0.1:9864', { ...NUMBERS, median: Number.NaN });
  assert.equal(slow(), 0);
  report('10.0.0.1:9864');
  assert.equal(slow(), 1);
  clock.advance(KEPT_MS - 1);
  assert.equal(slow(), 1);
  clock.advance(1);
  assert.equal(slow(), 0);
});
