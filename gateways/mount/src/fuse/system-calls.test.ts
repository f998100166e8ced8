import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { createInspectionTest, isInspectingCall } from './system-calls.js';

const line = (call: number, stack = '0x7ffd5c3a1b28'): string =>
  `${call} 0xffffff9c 0x7ffd5c3a1b40 0x900 0x25e 0x7ffd5c3a1c00 0x0 ${stack} 0x7f0e4a8f3b9a\n`;

test('only a known call of a 64-bit program counts as an inspection', () => {
  const [statx, openat, chdir, unlinkat] = [332, 257, 80, 263];
  assert.equal(isInspectingCall(line(statx), 'x64'), true);
  for (const call of [openat, chdir, unlinkat]) assert.equal(isInspectingCall(line(call), 'x64'), false);
  assert.equal(isInspectingCall(line(statx), 's390x'), false);
  // 12 is llistxattr for a 64-bit program on ARM, and chdir for a 32-bit one.
  assert.equal(isInspectingCall(line(12), 'arm64'), true);
  assert.equal(isInspectingCall(line(12, '0xffe3a1b0'), 'arm64'), false);
  for (const text of ['', 'running\n', '-1 0x7ffd5c3a1b28 0x7f0e4a8f3b9a\n'])
    assert.equal(isInspectingCall(text, 'x64'), false);
});

test('a thread that the mount cannot see is not inspecting', async () => {
  assert.equal(await createInspectionTest(new VirtualClock())(0), false);
});
