import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commandOf, parseCommandLine } from './command-line.js';
import { runSeeds, type SeedRunnerDeps, selectSeeds } from './seed-runner.js';

/** Each seed takes 25 s. Seed 11 has a violation, and seed 21 crashes. */
function simulation(): SeedRunnerDeps & { seeds: number[]; lines: string[] } {
  const [seeds, lines]: [number[], string[]] = [[], []];
  return {
    seeds,
    lines,
    run: (seed) => {
      seeds.push(seed);
      if (seed === 21) throw new Error('a defect');
      return seed === 11 ? 'wrong' : undefined;
    },
    commandOf: (seed) => commandOf({ seed, nameservices: 2, groups: true, ring: false }),
    print: (line) => void lines.push(line),
    monotonicMs: () => seeds.length * 25_000,
  };
}

test('seeds run for a fixed time or until a failure, but a fixed number runs to its end', async () => {
  for (const [flags, isClean, seeds] of [
    [{ seed: '1', minutes: '1' }, true, [1, 2, 3]],
    [{ seed: '10', minutes: '1' }, false, [10, 11]],
    [{ seed: '10', runs: '4' }, false, [10, 11, 12, 13]],
  ] as const) {
    const deps = simulation();
    assert.deepEqual([await runSeeds(selectSeeds(flags), deps), deps.seeds], [isClean, seeds]);
    assert.equal(deps.lines.pop(), isClean ? '3 passed, 0 failed' : `${seeds.length - 1} passed, 1 failed`);
    assert.deepEqual(
      deps.lines,
      isClean ? [] : ['  wrong\n  again: npm run sim -- --seed 11 --nameservices 2 --groups'],
    );
  }
});

test('a crash prints its command too', async () => {
  const deps = simulation();
  await assert.rejects(runSeeds(selectSeeds({ seed: '21' }), deps), /a defect/);
  assert.match(deps.lines.join(), /again: npm run sim -- --seed 21 /);
});

test('a timed run begins with a new seed, and refuses bad flags', () => {
  assert.equal(selectSeeds({}).first, 1);
  assert.ok(selectSeeds({ minutes: '1' }).first >= 1_000_000);
  assert.throws(() => selectSeeds({ minutes: 'ten' }), /not a positive number/);
  assert.throws(() => parseCommandLine(['--minutes', '1', '--runs', '2']), /exclude each other/);
  assert.throws(() => parseCommandLine(['--runs', 'ten']), /--runs ten is not a whole number/);
  assert.throws(() => parseCommandLine(['--runs', '0']), /would run nothing/);
  assert.throws(() => parseCommandLine(['--starts', '1', '--backups']), /exclude each other/);
});

test('the command that repeats a run has its options', () => {
  const options = { real: false, faultMs: 0, nameservices: 2, groups: true };
  const { seed, options: parsed } = parseCommandLine(
    commandOf({ ...options, seed: 7 })
      .split(' ')
      .slice(4),
  );
  assert.deepEqual([seed, parsed], ['7', options]);
});
