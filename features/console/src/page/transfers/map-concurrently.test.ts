import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mapConcurrentlyInOrder } from './map-concurrently.js';

async function* upTo(count: number): AsyncGenerator<number> {
  for (let item = 0; item < count; item++) yield item;
}

test('items are processed concurrently, and the results keep their order', async () => {
  const open = new Map<number, () => void>();
  let most = 0;
  const results = mapConcurrentlyInOrder(upTo(20), 4, (item) => {
    const done = new Promise<void>((resolve) => open.set(item, resolve));
    most = Math.max(most, open.size);
    // The newest ends first.
    if (open.size === 4 || item === 19) for (const each of [...open.values()].reverse()) each();
    return async () => {
      await done;
      open.delete(item);
      return item;
    };
  });
  const found: number[] = [];
  for await (const result of results) found.push(result);
  assert.deepEqual(
    found,
    Array.from({ length: 20 }, (_value, item) => item),
  );
  assert.equal(most, 4);
});

test('the failure of an item is reported in input order', async () => {
  const results = mapConcurrentlyInOrder(upTo(3), 3, async (item) => {
    if (item === 1) throw new Error('the second');
    return item;
  });
  assert.equal((await results.next()).value, 0);
  await assert.rejects(results.next(), /the second/);
});
