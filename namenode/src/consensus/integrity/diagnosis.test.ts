import assert from 'node:assert/strict';
import { test } from 'node:test';
import { diagnoseMemberIntegrity, formatIntegrityCondition, type IntegritySymptoms } from './diagnosis.js';

function describe(symptoms: Partial<IntegritySymptoms>): string {
  const { condition, problem } = diagnoseMemberIntegrity({
    name: 'nn1',
    disputes: [],
    ...symptoms,
  } as IntegritySymptoms);
  return `${formatIntegrityCondition(condition)}: ${problem}`;
}

test('a member reports a nearly full disk, and what prevents a state transfer that it needs', () => {
  const obstacle = { name: 'nn2', reason: 'no room' };
  assert.match(describe({ isLowOnSpace: true }), /^low on space: The disk of nn1/);
  assert.match(describe({ obstacle, rejectedBy: 'operator', repair: 'due' }), /^diverged: .* on nn2.*no room/);
  assert.match(describe({ obstacle, stalledAt: 7 }), /^stalled: .* on nn2.*no room/);
  assert.match(describe({ obstacle }), /^healthy/);
});
