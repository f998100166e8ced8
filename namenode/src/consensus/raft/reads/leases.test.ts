import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Term } from '@rfs/base/ids';
import { seededRandom } from '@rfs/base/system';
import { TestRaftNetwork } from '../network.fixture.js';
import type { PeerId } from '../types.js';

const SEEDS = 400;
const TICKS = 400;
const ELECTION_TICKS = 10;
const LEASE_TICKS = 6;
/** The ticks of different members are not aligned: a tick may start at any time within another member's tick. */
const MARGIN_TICKS = 2;

/**
 * In this test all clocks run at the same speed, but everything else fails: messages are lost, repeated and late;
 * members are cut off, restart and transfer leadership; the group changes; and running leaders are taken for dead. A
 * member that relies on its lease must be the one that was elected last.
 */
function run(seed: number): number {
  const random = seededRandom(seed);
  const network = new TestRaftNetwork(
    [1, 2, 3],
    { electionTicks: ELECTION_TICKS, leaseTicks: LEASE_TICKS, restarted: true },
    seed,
  );
  network.add(4);
  network.add(5);
  const peers = [...network.nodes.keys()];
  const startedAt = new Map<PeerId, number>(peers.map((peer) => [peer, 0]));
  const cut = new Set<string>();
  network.loses = ({ from, to }) => cut.has(`${from}>${to}`) || random.below(30) === 0;
  let leases = 0;
  for (let now = 0; now < TICKS; now++) {
    for (const peer of peers) network.core(peer).tick();
    disturb(now);
    for (let moves = 10 + random.below(60); moves > 0; moves--) move();
    for (const peer of peers) if (holdsLease(peer, now)) leases += check(peer, now);
  }
  return leases;

  function holdsLease(peer: PeerId, now: number): boolean {
    const { leaseTick } = network.core(peer);
    return leaseTick >= 0 && now + 1 - startedAt.get(peer)! - leaseTick < LEASE_TICKS - MARGIN_TICKS;
  }

  function check(peer: PeerId, now: number): number {
    for (const other of peers) {
      const { role, term } = network.core(other);
      const isLater = role === 'leader' && term > network.core(peer).term;
      assert.ok(!isLater, `at ${now} ${other} leads term ${term} during the lease of ${peer}`);
    }
    return 1;
  }

  /** Saves something, sends a message or delivers one. Messages may be delivered out of order and more than once. */
  function move(): void {
    const node = network.node(pick());
    node.run(random.below(4) > 0);
    const { messages } = network;
    if (messages.length === 0) return;
    const at = random.below(8) === 0 ? random.below(messages.length) : 0;
    const message = messages[at]!;
    if (random.below(30) > 0) messages.splice(at, 1);
    network.deliver(message);
  }

  function disturb(now: number): void {
    if (random.below(4) === 0) cut.add(`${pick()}>${pick()}`);
    if (random.below(25) === 0) {
      const alone = pick();
      for (const peer of peers) cut.add(`${alone}>${peer}`).add(`${peer}>${alone}`);
    }
    if (random.below(30) === 0) cut.clear();
    if (random.below(60) === 0) {
      const peer = pick();
      network.node(peer).restart();
      startedAt.set(peer, now + 1);
    }
    if (random.below(60) === 0) network.core(pick()).transferTo(pick());
    if (random.below(15) === 0) {
      const lost = pick();
      for (const peer of peers) if (random.below(3) > 0) network.core(peer).lost(lost);
    }
    // A member that has lost elections is in a later term than all others, and answers every message with that term.
    if (random.below(10) === 0) {
      const to = pick();
      const term = (network.core(to).term + 1) as Term;
      network.deliver({ type: 'requestVoteReply', from: pick(), to, term, pre: true, granted: false });
    }
    if (random.below(60) === 0) {
      const voters = peers.filter(() => random.below(3) > 0);
      network.core(pick()).changeMembership({ voters, learners: [], context: new Uint8Array(0) });
    }
  }

  function pick(): PeerId {
    return peers[random.below(peers.length)]!;
  }
}

test('no member is elected while another one holds a lease', () => {
  let leases = 0;
  for (let seed = 1; seed <= SEEDS; seed++) {
    try {
      leases += run(seed);
    } catch (error) {
      throw new Error(`seed ${seed}: ${(error as Error).message}`, { cause: error });
    }
  }
  assert.ok(leases > SEEDS * 20, `a lease was held in only ${leases} ticks`);
});

test('after a leader has died, a successor is elected as soon as its lease expires, and not before', () => {
  const network = new TestRaftNetwork([1, 2, 3], { electionTicks: 30, leaseTicks: LEASE_TICKS });
  network.elect(1);
  network.tickAll(5);
  network.node(1).alive = false;
  network.loses = ({ from, to }) => from === 1 || to === 1;
  for (const peer of [2, 3]) network.core(peer).lost(1);
  network.tickAll(LEASE_TICKS - 1);
  assert.deepEqual([network.core(2).term, network.core(3).term], [1, 1]);
  network.tickAll(4);
  assert.equal(network.core(2).role, 'leader');
});

test('a leader that one member takes for dead keeps leading, and that member follows it again', () => {
  const network = new TestRaftNetwork([1, 2, 3], { electionTicks: 30, leaseTicks: LEASE_TICKS });
  network.elect(1);
  network.core(2).lost(1);
  network.tickAll(100);
  assert.equal(network.core(1).role, 'leader');
  assert.equal(network.core(1).term, 1);
  assert.equal(network.core(2).leader, 1);
});

test('followers that miss the leader together become candidates one after the other', () => {
  const network = new TestRaftNetwork([1, 2, 3], { electionTicks: 30, leaseTicks: LEASE_TICKS });
  network.elect(1);
  network.tickAll(5);
  network.loses = () => true;
  const candidates: PeerId[] = [];
  for (const peer of [2, 3]) network.core(peer).lost(1);
  while (candidates.length < 2) {
    network.tickAll();
    const started = [2, 3].filter((peer) => network.core(peer).role !== 'follower' && !candidates.includes(peer));
    assert.ok(started.length <= 1, 'both have started in one tick');
    for (const peer of started) candidates.push(peer);
  }
  assert.deepEqual(candidates, [2, 3]);
});
