import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TestRaftNetwork } from './network.fixture.js';

/** The entries that `network` sent to `peer` for the first time while `body` ran: their bytes, by index. */
function sentTo(network: TestRaftNetwork, peer: number, body: () => void): { bytes: number; messages: number } {
  const sizes = new Map<number, number>();
  let messages = 0;
  network.loses = (message) => {
    if (message.type !== 'appendEntries' || message.to !== peer) return false;
    messages++;
    for (const { index, data } of message.entries) sizes.set(index, data.length);
    return false;
  };
  body();
  return { bytes: [...sizes.values()].reduce((sum, size) => sum + size, 0), messages };
}

test('a member whose disk hangs gets one window of entries, and then only empty appends', () => {
  const network = new TestRaftNetwork([1, 2, 3], { windowBytes: 20_000, appendBytes: 2000 });
  network.elect(1);
  const hung = network.node(3);
  hung.saveOne = () => false;
  const change = (count: number): void => {
    for (let i = 0; i < count; i++) {
      network.propose(1, 'x'.repeat(900));
      network.tickAll();
    }
  };
  assert.ok(sentTo(network, 3, () => change(100)).bytes < 25_000);
  const later = sentTo(network, 3, () => change(100));
  assert.deepEqual(later, { bytes: 0, messages: 100 }, 'one empty append for each answered heartbeat');
  assert.equal(network.commands.length, 200, 'the others go on');

  Reflect.deleteProperty(hung, 'saveOne');
  network.tickAll(3);
  assert.equal(hung.applied, network.node(1).applied, 'it has every entry once its disk works again');
});

test('a window of in-flight Raft entries is retransmitted when its messages were lost', () => {
  const network = new TestRaftNetwork([1, 2, 3], { windowCount: 3, appendBytes: 1 });
  network.elect(1);
  network.loses = ({ type, to }) => type === 'appendEntries' && to === 3;
  network.propose(1, 'a', 'b', 'c', 'd', 'e');
  network.settle();
  network.loses = () => false;
  network.tickAll(2);
  assert.equal(network.node(3).applied, network.node(1).applied);
});
