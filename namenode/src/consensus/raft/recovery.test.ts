import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LogIndex } from '@rfs/base/ids';
import type { RaftMessage } from './messages.js';
import { TestRaftNetwork } from './network.fixture.js';
import { LogEntryKind, type PeerId } from './types.js';

/** Member 1 has led, and has given the entry "x" to `holders` only. All members are down. */
function afterWrite(voters: PeerId[], holders: PeerId[]): TestRaftNetwork {
  const network = new TestRaftNetwork(voters);
  network.elect(1);
  for (const peer of voters) network.node(peer).alive = holders.includes(peer);
  network.propose(1, 'x');
  network.settle();
  for (const peer of voters) network.node(peer).alive = false;
  return network;
}

/** Restarts a member without its last entry. */
function loseLast(network: TestRaftNetwork, peer: PeerId, evidence: 'summary' | 'unknown' | undefined): void {
  const node = network.node(peer);
  const { index: lastIndex, term } = node.log.entries.pop()!;
  node.hardState = { ...node.hardState, commit: 0 as LogIndex };
  node.restart(evidence === 'summary' ? { term, lastIndex, lastTerm: term } : evidence);
}

function leaderLater(network: TestRaftNetwork): PeerId | undefined {
  network.tickAll(100);
  return [...network.nodes].find(([, { alive, core }]) => alive && core.role === 'leader')?.[0];
}

for (const evidence of ['summary', 'unknown'] as const) {
  test(`a member waits for the only other copy of its lost write (${evidence})`, () => {
    const network = afterWrite([1, 2, 3], [1, 2]);
    loseLast(network, 2, evidence);
    network.node(3).restart();
    assert.deepEqual([leaderLater(network), network.core(2).missingVoters], [undefined, [1]]);
    network.node(1).restart();
    assert.deepEqual([leaderLater(network), network.core(2).isRecovering], [1, false]);
  });

  test(`a write that is torn on all members is dropped, and needs an operator if one is lost (${evidence})`, () => {
    for (const survivors of [
      [1, 2, 3],
      [1, 2],
    ]) {
      const network = afterWrite([1, 2, 3], [1, 2, 3]);
      network.history.pop();
      for (const peer of survivors) loseLast(network, peer, evidence);
      assert.equal(leaderLater(network) !== undefined, survivors.length === 3);
      for (const peer of survivors) network.core(peer).acceptLoss();
      assert.ok(leaderLater(network));
      assert.ok(survivors.every((peer) => !network.core(peer).isRecovering));
    }
  });

  test(`a write that a majority lacks is dropped without the other members (${evidence})`, () => {
    const network = afterWrite([1, 2, 3, 4, 5], [1, 2]);
    loseLast(network, 2, evidence);
    for (const peer of [3, 4]) network.node(peer).restart();
    assert.equal(leaderLater(network), undefined);
    network.node(5).restart();
    network.tick(2);
    assert.equal(network.core(2).isRecovering, false);
  });
}

test('a lost journal write whose index and term are known is fetched from one intact member while the third is down', () => {
  const network = afterWrite([1, 2, 3], [1, 2]);
  loseLast(network, 2, 'summary');
  network.node(1).restart();
  assert.deepEqual([leaderLater(network), network.core(2).isRecovering], [1, false]);
});

test("a heartbeat reveals that a member's log was rolled back, and the member catches up without an election timeout", () => {
  const network = afterWrite([1, 2, 3], [1, 2, 3]);
  for (const peer of [1, 3]) network.node(peer).alive = true;
  loseLast(network, 2, undefined);
  network.tick(1, 2);
  assert.deepEqual([network.core(1).role, network.core(2).lastIndex], ['leader', network.core(1).lastIndex]);
});

test('a member whose committed entry the others have lost acknowledges only the entries before it', () => {
  const network = afterWrite([1, 2, 3], [1, 2]);
  network.history.pop();
  loseLast(network, 2, undefined);
  network.node(3).restart();
  const leader = leaderLater(network)!;
  network.node(1).alive = true;
  network.tick(leader, 3);
  assert.deepEqual([network.core(1).conflictIndex, network.core(leader).progressOf(1)?.match], [2, 1]);
});

test('a refusal waits for the earlier writes, so an entry cannot return while its first write is running', () => {
  const network = new TestRaftNetwork([1, 2, 3]);
  const node = network.node(2);
  const append = (term: number, prevIndex: number, prevTerm: number): void => {
    const entries = [{ index: prevIndex + 1, term, kind: LogEntryKind.noop, data: new Uint8Array(0) }];
    const message = {
      type: 'appendEntries',
      from: 1,
      to: 2,
      term,
      prevIndex,
      prevTerm,
      entries,
      commit: 0,
      noReply: false,
    };
    node.core.step(message as unknown as RaftMessage);
    node.run(false);
  };
  append(1, 0, 0);
  append(2, 0, 0);
  append(3, 1, 1);
  const isRefused = () => network.messages.some((each) => each.type === 'appendEntriesReply' && each.refused);
  while (!isRefused()) assert.ok(node.saveOne());
  assert.deepEqual(
    node.log.entries.map(({ term }) => term),
    [2],
    'the replacement is durable before the refusal is sent',
  );
});

test('a member that responds with the only copy and then dies is missing again, and can be given up', () => {
  const network = afterWrite([1, 2, 3], [1, 2]);
  loseLast(network, 2, 'summary');
  for (const peer of [1, 3]) network.node(peer).restart();
  network.settle();
  network.node(1).alive = false;
  assert.deepEqual([leaderLater(network), network.core(2).missingVoters], [undefined, [1]]);
  assert.equal(network.history.pop(), '1:1:x', 'the entry that the operator gives up');
  network.core(2).acceptLoss();
  assert.ok(leaderLater(network));
});
