import assert from 'node:assert/strict';
import { test } from 'node:test';
import { storeIntegrityFindings } from './integrity.js';

test('a store that does not fit into memory gets a warning', () => {
  const member = (name: string, storeBytes: number) => ({
    name,
    integrity: { condition: 'healthy', isScrubbing: false, verifiedMs: 0, storeBytes, memoryBytes: 1 << 30 },
  });
  const texts = storeIntegrityFindings([member('nn1', 1 << 20), member('nn2', 1 << 30), { name: 'nn3' }], 130_123).map(
    ({ text }) => text,
  );
  assert.match(texts.join('\n'), /^.*verified: nn1 2 min ago, nn2 2 min ago\.\nThe store of nn2 has .*$/);
});
