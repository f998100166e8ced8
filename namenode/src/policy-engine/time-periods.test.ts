import assert from 'node:assert/strict';
import { test } from 'node:test';
import { evaluatePolicyConditions } from './conditions.js';
import type { AccessPolicyCondition, PolicyResourceTag, RangerPolicySet } from './policy-set.js';
import type { AccessRequest } from './request.js';
import { PolicyTimePeriods } from './time-periods.js';

const ALWAYS = [[0, 9999]] as const;
const FIRST_MINUTE = { minutes: [[1, 1]], lengthMinutes: 1 } as const;
const EVERY_HOUR = { hours: ALWAYS, daysOfMonth: ALWAYS, daysOfWeek: ALWAYS, months: ALWAYS, years: ALWAYS };
const CONDITIONS: readonly AccessPolicyCondition[] = [
  { kind: 'timeOfDay', minutes: [[1, 2]] },
  { kind: 'schedules', schedules: [{ period: [1500, 70_000], recurrences: [] }] },
  { kind: 'schedules', schedules: [{ period: [0, 1e9], recurrences: [{ ...EVERY_HOUR, ...FIRST_MINUTE }] }] },
  { kind: 'expiry', isAfter: true },
];

test('a condition changes its result only where a new period begins', () => {
  const utcOffsetMs = 500;
  for (const condition of CONDITIONS) {
    const tag: PolicyResourceTag = { type: 't', expiryMs: 2500, conditions: [condition] };
    const set = { policies: [], tagPolicies: [], tagged: [{ tags: [tag] }], utcOffsetMs };
    const periods = new PolicyTimePeriods(set as unknown as RangerPolicySet);
    const results = new Map<string, boolean | undefined>();
    for (let stepMs = 500; stepMs < 200_000; stepMs += 500) {
      for (const timeMs of [stepMs - 1, stepMs, stepMs + 1]) {
        const request = { timeMs } as AccessRequest;
        const holds = evaluatePolicyConditions([condition], { request, utcOffsetMs, tags: [], tag });
        const period = periods.periodOf(timeMs);
        assert.equal(results.get(period) ?? holds, holds, `${condition.kind} at ${timeMs}`);
        results.set(period, holds);
      }
    }
    assert.ok(new Set(results.values()).size === 2 && results.size <= 10, condition.kind);
  }
});
