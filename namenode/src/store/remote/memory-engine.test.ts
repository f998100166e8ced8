import { equal } from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryEngine } from '../index.js';

test('a commit needs the present head', async () => {
  const engine = new MemoryEngine();
  equal(await engine.commit(undefined, Uint8Array.of(1), []), true);
  equal(await engine.commit(undefined, Uint8Array.of(2), []), false);
});
