import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TEST_NEXT_RELEASE_LOG_VERSIONS } from '../namespace/harness.fixture.js';
import { NEWEST_LOG_VERSION } from '../namespace/index.js';
import { TestNamenodeGroup } from '../node/group.fixture.js';

const OLD = NEWEST_LOG_VERSION;
const NEXT = TEST_NEXT_RELEASE_LOG_VERSIONS.newestVersion;
const CHECK_MS = 1000;

function versions(group: TestNamenodeGroup): number[] {
  return group.nodes.map(({ machine }) => machine.state.version);
}

test('the log version is raised only when every Raft member supports the new version', () => {
  const group = new TestNamenodeGroup(0, TEST_NEXT_RELEASE_LOG_VERSIONS);
  const [first, second, third] = group.nodes;
  for (const [known, leader] of [
    [[NEXT, OLD, OLD], first],
    [[NEXT, NEXT, undefined], second],
    [[NEXT, NEXT, 0], first],
  ] as const) {
    for (const [i, node] of group.nodes.entries()) node.known = known[i];
    group.elect(leader!);
    group.clock.advance(5 * CHECK_MS);
    assert.deepEqual(versions(group), [OLD, OLD, OLD], String(known));
  }
  third!.known = NEXT;
  group.clock.advance(CHECK_MS);
  assert.deepEqual(versions(group), [NEXT, NEXT, NEXT]);
});

test('a member that no longer leads does not raise the log version', () => {
  const group = new TestNamenodeGroup(0, TEST_NEXT_RELEASE_LOG_VERSIONS);
  const [first, second] = group.nodes;
  group.elect(first!);
  group.elect(second!);
  group.loseLeader();
  for (const node of group.nodes) node.known = NEXT;
  group.clock.advance(5 * CHECK_MS);
  assert.deepEqual(versions(group), [OLD, OLD, OLD]);
});

test('a call that needs a newer version than the log has is refused, and does not get into the log', () => {
  const group = new TestNamenodeGroup(0, TEST_NEXT_RELEASE_LOG_VERSIONS);
  const { length } = group.log;
  const { refusal } = group.nodes[0]!.call('allowSnapshot', { snapshotRoot: '/' }, { user: 'root' });
  assert.equal(refusal?.code, 'RetriableException');
  assert.equal(group.log.length, length);
});
