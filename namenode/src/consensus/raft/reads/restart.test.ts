import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TestRaftNetwork } from '../network.fixture.js';

const ELECTION_TICKS = 10;

test('after a restart, a member gives no vote until a lease that it may have granted has expired (thesis 6.4.1)', () => {
  const network = new TestRaftNetwork([1, 2, 3], { electionTicks: ELECTION_TICKS, restarted: true });
  const tick = (...peers: number[]): void => {
    for (let count = 0; count < 2 * ELECTION_TICKS; count++) {
      for (const peer of peers) network.core(peer).tick();
      network.settle();
    }
  };
  tick(1, 2, 3);
  const leader = [1, 2, 3].find((peer) => network.core(peer).role === 'leader')!;
  const [restarted, rival] = [1, 2, 3].filter((peer) => peer !== leader) as [number, number];
  network.loses = ({ from, to }) => from === leader || to === leader;
  network.node(restarted).restart();
  tick(rival);
  assert.notEqual(network.core(rival).role, 'leader');
  tick(restarted, rival);
  assert.ok([restarted, rival].some((peer) => network.core(peer).role === 'leader'));
});
