import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '../system/index.js';
import { AcceptTurn, newAcceptTurnMemory, TURN_CHECK_MS } from './accept-turn.js';

/** Responsive workers with these numbers of connections. The first has the turn. */
function workersWith(...counts: number[]) {
  const [clock, memory] = [new VirtualClock(), newAcceptTurnMemory(counts.length)];
  const turns = counts.map((count, index) => {
    const turn = new AcceptTurn(memory, index, clock);
    turn.reset();
    turn.setAcceptedCount(count);
    turn.check();
    return turn;
  });
  return { clock, turns, holder: (): number => turns.findIndex(({ isHeld }) => isHeld) };
}

test('the holder keeps the turn on a tie, and otherwise passes it to the worker with the fewest connections', () => {
  const { turns, holder } = workersWith(2, 2, 2);
  assert.deepEqual([turns[0]!.keepOrPass(1), turns[1]!.keepOrPass(1)], [true, false]);
  turns[0]!.setHandedCount(2);
  turns[1]!.setHandedCount(1);
  assert.deepEqual([turns[0]!.keepOrPass(1), holder()], [false, 2]);
});

test('a burst of connections is spread evenly, and the turn moves much less often than once for each', () => {
  for (const [burst, maxPasses] of [
    [4, 3],
    [16, 12],
    [1000, 40],
  ] as const) {
    const { turns, holder } = workersWith(0, 0, 0, 0);
    let passes = 0;
    for (let queued = burst; queued > 0;) {
      const turn = turns[holder()]!;
      if (turn.keepOrPass(queued)) {
        turn.setAcceptedCount(turn.connectionCount + 1);
        queued--;
      } else passes++;
    }
    for (const { connectionCount } of turns) assert.ok(Math.abs(connectionCount - burst / 4) <= burst / 16);
    assert.ok(passes <= maxPasses, `${passes} passes for ${burst} connections`);
  }
});

test('a worker that stops checking loses the turn, and gets it again only after its next check', () => {
  const { clock, turns, holder } = workersWith(0, 5);
  const holders = [1, 2, 3].map(() => {
    clock.advance(TURN_CHECK_MS);
    turns[1]!.check();
    return holder();
  });
  assert.deepEqual([holders, turns[1]!.keepOrPass(1)], [[0, 0, 1], true]);
  turns[0]!.check();
  assert.deepEqual([turns[1]!.keepOrPass(1), holder()], [false, 0]);
});

test("a replacement has none of its predecessor's connections, and does not get the turn while it starts", () => {
  const { turns } = workersWith(3, 7);
  turns[1]!.reset();
  assert.deepEqual([turns[1]!.connectionCount, turns[0]!.keepOrPass(1)], [0, true]);
});
