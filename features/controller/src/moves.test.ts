import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@rfs/base/system';
import { MoveKind } from '@rfs/namenode/generated/mounts';
import { FederationAdvisor } from './advisor.js';
import { ControlLoopSimulation, HOUR_MS, MINUTE_MS, type SimulatedWorkload } from './simulation.fixture.js';

const pathsOf = (moves: ControlLoopSimulation['moves']): string[] => moves.map(({ path }) => path);

/** /b is always hot, and every ten minutes the group that it is not in gets quiet. */
const ALTERNATING_LOAD: SimulatedWorkload = (nowMs) => {
  const isLeft = Math.floor(nowMs / (10 * MINUTE_MS)) % 2 === 0;
  return { '/left': isLeft ? 700 : 0, '/right/f': isLeft ? 0 : 700, '/b/f': 600 };
};

function alternatingSimulation(): ControlLoopSimulation {
  const loop = new ControlLoopSimulation(2);
  loop.move({ kind: MoveKind.MOVE, path: '/right', nameservice: 'ns2', user: 'alice' });
  return loop;
}

test('under any steady load each move improves the balance, so the moves come to an end', () => {
  for (let seed = 1; seed <= Number(process.env.SEEDS ?? 6); seed++) {
    const random = seededRandom(seed);
    const loop = new ControlLoopSimulation(2 + random.below(3));
    const rates = Object.fromEntries(
      Array.from({ length: 10 }, (_, at) => [
        `/d${random.below(4)}/e${random.below(3)}/f${at}`,
        100 + random.below(200),
      ]),
    );
    for (let minute = 0; minute < 180; minute++) {
      const before = loop.imbalance(rates);
      const moves = loop.run(MINUTE_MS, () => rates);
      assert.ok(moves.length === 0 || loop.imbalance(rates) < before, `seed ${seed}: ${pathsOf(moves)}`);
    }
    assert.ok(loop.moves.length >= 1 && loop.moves.length <= 5, `seed ${seed}: ${pathsOf(loop.moves)}`);
    loop.assertCalm();
  }
});

test('one move is enough for two hot directories, and short peaks cause none', () => {
  const loop = new ControlLoopSimulation(2);
  const peaks: SimulatedWorkload = (nowMs) => {
    const rate = nowMs % (5 * MINUTE_MS) < 40_000 ? 800 : 300;
    return { '/a/f': rate, '/b/f': rate };
  };
  assert.deepEqual(loop.run(HOUR_MS, peaks), []);
  assert.equal(loop.run(HOUR_MS, () => ({ '/a/f': 700, '/b/f': 700 })).length, 1);
  assert.deepEqual(loop.advice, []);
});

test('advice does not change between two moves that are about equally good', () => {
  const loop = new ControlLoopSimulation(2);
  loop.acts = false;
  const ids = new Set<string>();
  for (let round = 0; round < 30; round++) {
    loop.run(2 * MINUTE_MS, () => ({ '/a/f': 700, '/b/f': 700 }));
    for (const { id } of loop.advice) ids.add(id);
  }
  assert.equal(ids.size, 1);
});

test('a shifting load moves a directory at most once an hour, also if the leader changes all the time', () => {
  const loop = alternatingSimulation();
  for (let failover = 0; failover < 60; failover++) {
    loop.run(5 * MINUTE_MS, ALTERNATING_LOAD);
    loop.advisor = new FederationAdvisor();
  }
  loop.assertCalm();
  assert.deepEqual([...new Set(pathsOf(loop.moves.slice(1)))], ['/b']);
});

test('the loop finds a planted bug: a controller that forgets the earlier moves oscillates', () => {
  const loop = alternatingSimulation();
  loop.distort = (clusterState) => ({ ...clusterState, moves: clusterState.moves.slice(0, 1) });
  loop.run(HOUR_MS, ALTERNATING_LOAD);
  assert.throws(() => loop.assertCalm(), /\/b oscillates/);
});

test('a single hot file is not moved back and forth between nameservices', () => {
  const loop = new ControlLoopSimulation(3);
  assert.deepEqual(
    loop.run(HOUR_MS, () => ({ '/a/b/hot': 3000, '/c/f': 20 })),
    [],
  );
  assert.deepEqual([loop.advisedKinds, loop.advice[0]?.path], [['REDUCE_LOAD'], '/a/b/hot']);
});

test('a hot flat directory is spread, and when that is not enough a nameservice is advised', () => {
  const loop = new ControlLoopSimulation(3);
  const moves = loop.run(HOUR_MS, () => ({ '/flat/*': 1300 }));
  assert.deepEqual(
    moves.map(({ kind, path }) => [kind, path]),
    [[MoveKind.SPREAD, '/flat']],
  );
  assert.deepEqual(
    loop.run(HOUR_MS, () => ({ '/flat/*': 6000 })),
    [],
  );
  assert.deepEqual([...new Set(loop.advisedKinds)], ['ADD_NAMESERVICE']);
});

test('a large directory is moved to a nameservice with free capacity', () => {
  const loop = new ControlLoopSimulation(2);
  loop.fileEntries = 400_000;
  assert.equal(loop.run(2 * HOUR_MS, () => ({ '/a/f': 0, '/b/f': 0, '/c/f': 0 })).length, 1);
});

test('a mount point is merged after an idle day but not after an idle night, and never if an operator created it', () => {
  const loop = new ControlLoopSimulation(2);
  loop.move({ kind: MoveKind.MOVE, path: '/own', nameservice: 'ns2', user: 'alice' });
  const at =
    (rate: number): SimulatedWorkload =>
    () => ({ '/a/f': rate, '/b/f': rate, '/own/f': 0 });
  const [split] = pathsOf(loop.run(HOUR_MS, at(700)));
  assert.deepEqual([...loop.run(12 * HOUR_MS, at(1)), ...loop.run(HOUR_MS, at(700))], []);
  assert.deepEqual(
    loop.run(26 * HOUR_MS, at(1)).map(({ kind, path }) => [kind, path]),
    [[MoveKind.MERGE, split]],
  );
});

test("a failed move is not repeated, and an operator's merge is not undone", () => {
  const hot: SimulatedWorkload = () => ({ '/x/a/f': 700, '/x/b/f': 700 });
  const failing = new ControlLoopSimulation(2);
  failing.failing.add('/x/a').add('/x/b');
  assert.deepEqual(pathsOf(failing.run(2 * HOUR_MS, hot)).sort(), ['/x/a', '/x/b']);
  const merged = new ControlLoopSimulation(2);
  merged.move({ kind: MoveKind.MERGE, path: '/x', user: 'alice' });
  assert.deepEqual(merged.run(2 * HOUR_MS, hot), []);
});
