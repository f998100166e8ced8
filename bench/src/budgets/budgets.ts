import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';

/**
 * What the frequent operations may cost, in counts that do not depend on the machine or its load
 * (docs/contributing/testing.md#budgets).
 */
const BUDGETS = {
  // A block of 4 KB, summed over a datanode that forwards it and one that does not.
  'system calls on files for a small block': { budget: 30, slack: 0 },
  'system calls on sockets for a small block': { budget: 24, slack: 0 },
  'jobs of the thread pool for a small block': { budget: 12, slack: 0 },
  'messages between threads for a small block': { budget: 9, slack: 0 },
  'wake-ups between threads for a small block': { budget: 8, slack: 0 },
  // Each datanode also checks the writer once.
  'system calls on files for a small block with tokens': { budget: 30, slack: 0 },
  'system calls on sockets for a small block with tokens': { budget: 24, slack: 0 },
  'jobs of the thread pool for a small block with tokens': { budget: 12, slack: 0 },
  'messages between threads for a small block with tokens': { budget: 13, slack: 0 },
  'wake-ups between threads for a small block with tokens': { budget: 12, slack: 0 },
  // The calls create, addBlock and complete.
  'store rows written for a new file': { budget: 17, slack: 0 },
  'store reads for a new file': { budget: 5, slack: 0 },
  'journal bytes for a new file': { budget: 930, slack: 40 },
  // These counts vary by less than 1 %, and by up to 5 % on an overloaded machine.
  'bytes allocated for a new file': { budget: 151_000, slack: 31_000 },
  'bytes allocated for getFileInfo': { budget: 7900, slack: 1900 },
  'bytes allocated for getBlockLocations': { budget: 18_300, slack: 3600 },
  'bytes allocated for getListing of 100 files': { budget: 9800, slack: 2600 },
  'bytes allocated for rename': { budget: 34_300, slack: 7300 },
} as const satisfies Record<string, Budget>;

interface Budget {
  readonly budget: number;
  /** How far the count may be below the budget. This covers the spread between runs, and between releases of Node.js. */
  readonly slack: number;
}

/** The parts of a count, such as the number of each system call, summed over all measured operations. */
export type Tally = Map<string, number>;

/** A failure shows this many parts. */
const SHOWN_PARTS = 20;

/** Runs a subtest that fails unless the rounded count for one operation is within the slack of its budget. */
export function checkBudget(
  t: TestContext,
  name: keyof typeof BUDGETS,
  tally: Tally,
  operations: number,
): Promise<void> {
  const { budget, slack }: Budget = BUDGETS[name];
  const count = Math.round([...tally.values()].reduce((sum, amount) => sum + amount, 0) / operations);
  const parts = [...tally]
    .filter(([, amount]) => amount > 0)
    .sort(([, a], [, b]) => b - a)
    .slice(0, SHOWN_PARTS)
    .map(([part, amount]) => `${part} ${Math.round(amount / operations)}`)
    .join(', ');
  return t.test(`${name}: ${count} of ${budget}`, (subtest) => {
    subtest.diagnostic(parts);
    assert.ok(
      count <= budget,
      `The ${name} have grown to ${count}, and the budget is ${budget}. The largest parts are ${parts}. This test also ` +
        'prints them for the previous commit. Remove the new work, or raise the budget in bench/src/budgets/budgets.ts ' +
        'and give the reason in the commit message.',
    );
    assert.ok(
      count >= budget - slack,
      `The ${name} have fallen to ${count}: ${parts}. Lower the budget of ${budget} in bench/src/budgets/budgets.ts, so ` +
        'that the gain is kept.',
    );
  });
}
