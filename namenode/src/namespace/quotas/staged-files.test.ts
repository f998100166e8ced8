import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testCallerOf } from '../harness.fixture.js';
import { CommandKind, checkQuotaForPlannedWrite } from '../index.js';
import { createEcHarness, writeTestFile } from '../ops/erasure-coding/striped.fixture.js';

test('a planned write needs quota for its bytes, and a staged one for a name and whole blocks', () => {
  const harness = createEcHarness();
  writeTestFile(harness, '/d/f', [5]);
  const refusal = (isStaged: boolean, lengthBytes: number) =>
    checkQuotaForPlannedWrite(harness.machine.tree, testCallerOf('alice'), '/d/f', { isStaged, lengthBytes })?.code;
  harness.run('root', CommandKind.SET_QUOTA, { path: '/d', spaceQuotaBytes: 3 * (5 + 3000) });
  assert.deepEqual([refusal(false, 3000), refusal(false, 3001)], [undefined, 'DSQuotaExceededException']);
  assert.deepEqual([refusal(true, 2048), refusal(true, 2049)], [undefined, 'DSQuotaExceededException']);
  harness.run('root', CommandKind.SET_QUOTA, { path: '/d', namespaceQuota: 2 });
  assert.deepEqual([refusal(false, 1), refusal(true, 0)], [undefined, 'NSQuotaExceededException']);
});
