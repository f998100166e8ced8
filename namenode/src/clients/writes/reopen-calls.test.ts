import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TestDatanode } from '../../datanodes/datanode.fixture.js';
import { TestNamenodeGroup } from '../../node/group.fixture.js';
import { toBlockRef } from './block-command-inputs.js';

const FILE = { src: '/f', clientName: 'ann' };

/** Closes a file of which only one of two replicas is reported, and sends the call that opens it again. */
function reopenEarly(method: 'append' | 'truncate') {
  const node = new TestNamenodeGroup().node(1);
  const { clock } = node.cluster;
  const early = new TestDatanode(node.blocks, clock, 'early', 9000);
  const late = new TestDatanode(node.blocks, clock, 'late', 9001);
  const options = { masked: { perm: 0o644 }, createFlag: 1, createParent: true, replication: 2, blockSize: 1 << 20 };
  node.call('create', { ...FILE, ...options, cryptoProtocolVersion: [] });
  const added = node.call('addBlock', { ...FILE, excludeNodes: [], favoredNodes: [], flags: [] });
  const last = { ...added.response!.block.b, numBytes: 100 };
  const block = toBlockRef(last);
  const received = [{ block, status: 'RECEIVED', deleteHint: '', fingerprint: undefined, verified: false }] as const;
  const report = ({ uuid, storage }: TestDatanode) =>
    node.blocks.datanodeHandler.incrementalReport(uuid, storage, received, clock.monotonicMs());
  report(early);
  assert.equal(node.call('complete', { ...FILE, last }).response?.result, true);
  const reply = node.call(method, { ...FILE, newLength: 50 });
  assert.deepEqual(reply, {});
  const pipelineLength = () => node.blocks.expectedLocations(block.id).awaited.length;
  return { clock, reportLate: () => report(late), pipelineLength };
}

for (const method of ['append', 'truncate'] as const) {
  test(`${method} includes a replica that is reported just after the call`, () => {
    const { reportLate, pipelineLength } = reopenEarly(method);
    reportLate();
    assert.equal(pipelineLength(), 2);
  });

  test(`${method} continues without a replica that is not reported in time`, () => {
    const { clock, pipelineLength } = reopenEarly(method);
    clock.advance(300);
    assert.equal(pipelineLength(), 1);
  });
}
