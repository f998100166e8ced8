import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import * as fc from 'fast-check';
import { OrderedTasks } from './ordered-tasks.js';

interface Entry {
  /** Siblings with the same key conflict. */
  readonly key: number;
  readonly delay: number;
  readonly children: readonly Entry[];
}

const DEPTH = 3;
const entries = (depth: number): fc.Arbitrary<Entry[]> =>
  depth === 0
    ? fc.constant([])
    : fc.array(fc.record({ key: fc.nat(9), delay: fc.nat(3), children: entries(depth - 1) }), { maxLength: 8 });
const numbers = (count: number): number[] => Array.from({ length: count }, (_, at) => at);
const independent = (maxItems: number) => ({ maxItems, conflicts: () => false });

test('the output of any tree has the serial order, the overlap is bounded, and conflicts follow each other', async () => {
  await fc.assert(
    fc.asyncProperty(entries(DEPTH), fc.integer({ min: 1, max: 6 }), async (tree, maxItems) => {
      const tasks = new OrderedTasks();
      const output: Entry[] = [];
      let calls = 0;
      const walk = (siblings: readonly Entry[]): Promise<void> => {
        const ended = new Set<Entry>();
        return tasks.forEach(siblings, { maxItems, conflicts: (a, b) => a.key === b.key }, async (entry) => {
          const rivals = siblings.slice(0, siblings.indexOf(entry)).filter(({ key }) => key === entry.key);
          assert.ok(rivals.every((rival) => ended.has(rival)));
          assert.ok(++calls <= DEPTH * (maxItems - 1) + 1);
          for (const _ of numbers(entry.delay)) await setImmediate();
          calls--;
          tasks.inOrder(() => output.push(entry));
          await walk(entry.children);
          tasks.inOrder(() => output.push(entry));
          ended.add(entry);
        });
      };
      await walk(tree);
      const serial = (entry: Entry): Entry[] => [entry, ...entry.children.flatMap(serial), entry];
      const expected = tree.flatMap(serial);
      assert.equal(output.length, expected.length);
      assert.ok(expected.every((entry, at) => entry === output[at]));
    }),
    { numRuns: 50 },
  );
});

test('behind a slow item, the others do a bounded amount of work, and overlap again in their turn', async () => {
  const tasks = new OrderedTasks();
  const slow = Promise.withResolvers<void>();
  let [done, running, most] = [0, 0, 0];
  const walking = tasks.forEach(numbers(10), independent(8), async (directory) => {
    if (directory === 0) return slow.promise;
    await tasks.forEach(numbers(200), independent(8), async () => {
      most = Math.max(most, ++running);
      await setImmediate();
      running--;
      done++;
    });
  });
  for (const _ of numbers(100)) await setImmediate();
  assert.deepEqual([done, running, most], [7 * 32, 0, 7]);
  slow.resolve();
  await walking;
  assert.equal(done, 9 * 200);
  assert.ok(most >= 8);
});

test('an error ends all lists, and is thrown when no work is running', async () => {
  const tasks = new OrderedTasks();
  let [begun, running] = [0, 0];
  const walking = tasks.forEach(numbers(100), independent(4), (directory) =>
    tasks.forEach(numbers(100), independent(4), async (file) => {
      if (directory === 2 && file === 1) throw new Error('broken');
      begun++;
      running++;
      await setImmediate();
      running--;
    }),
  );
  await assert.rejects(walking, /broken/);
  assert.equal(running, 0);
  assert.ok(begun < 30, `${begun} items have begun`);
});
