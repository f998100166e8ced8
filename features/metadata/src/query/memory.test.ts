import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { QueryMemory } from './memory.js';

const MIB = 1024 ** 2;

test('the limits of all query processes together leave a reserve of the headroom', async () => {
  const memory = new QueryMemory(new VirtualClock(), () => 1664 * MIB);
  const nested = (count: number): Promise<number[]> =>
    memory.withLimit(1024 * MIB, async (bytes) => [bytes / MIB, ...(count > 1 ? await nested(count - 1) : [])]);
  await assert.rejects(nested(3), /too little free memory/);
  assert.deepEqual(await nested(2), [1024, 512]);
});
