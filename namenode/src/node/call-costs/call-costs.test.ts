import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClientMethod } from '@rfs/protocol/service';
import { allCallDeclarations } from '../../routing/calls.js';
import { COST_CASES, type CostCase } from './cases.fixture.js';
import { LargeNamespace } from './large-namespace.fixture.js';
import type { RowCost } from './metered-namenode.fixture.js';

/** Both sizes are above the sizes of pages and of steps. */
const SIZES = [520, 1040];
/** Where a step begins and ends depends a little on the size. One row for each item would add 520. */
const TOLERANCE_ROWS = 200;

const cases = Object.entries(COST_CASES).flatMap(([method, some]) =>
  some.map((one, at) => ({
    ...(one as CostCase<ClientMethod>),
    method: method as ClientMethod,
    name: `${method}[${at}]`,
  })),
);

/** The cost of each case, and the largest step of the periodic jobs. */
async function measure(size: number): Promise<{ costs: RowCost[]; periodicStep: number; problems: string[] }> {
  const namespace = new LargeNamespace(size);
  const periodicStep = namespace.idle(10_000);
  const costs: RowCost[] = [];
  const problems: string[] = [];
  for (const { method, name, request, user = 'root', refusal } of cases) {
    const cost = await namespace.measure(method, typeof request === 'function' ? request(namespace) : request, user);
    if (cost.refusal?.code !== refusal)
      problems.push(`${name} has the refusal ${cost.refusal?.code}: ${cost.refusal?.message}`);
    costs.push(cost);
  }
  return { costs, periodicStep, problems };
}

test('every declared call has a case', () => {
  assert.deepEqual([...new Set(cases.map(({ method }) => method))].sort(), Object.keys(allCallDeclarations).sort());
});

test('a call touches no more rows in a namespace of twice the size, neither in one step nor in total', async () => {
  const small = await measure(SIZES[0] as number);
  const large = await measure(SIZES[1] as number);
  const problems = [...small.problems, ...large.problems];
  const compare = (what: string, before: number, after: number, mayGrow: boolean): void => {
    if (after > before + TOLERANCE_ROWS === mayGrow) return;
    problems.push(
      `${what}: ${before} rows, and ${after} at twice the size${mayGrow ? ', so its exception is outdated' : ''}`,
    );
  };
  compare('a step of the periodic jobs', small.periodicStep, large.periodicStep, false);
  for (const [at, { name, scans, unsliced }] of cases.entries()) {
    const [before, after] = [small.costs[at] as RowCost, large.costs[at] as RowCost];
    compare(`a step of ${name}`, before.step, after.step, unsliced !== undefined);
    compare(`all of ${name}`, before.total, after.total, (scans ?? unsliced) !== undefined);
  }
  assert.deepEqual(problems, []);
});
