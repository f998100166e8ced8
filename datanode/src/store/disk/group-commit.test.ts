import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { GroupCommit } from './group-commit.js';

test('a request never joins a group commit that has begun, and a failure affects only the requests of that commit', async () => {
  const runs: { items: string; end: (error?: Error) => void }[] = [];
  const commits = new GroupCommit<string, number>(
    (key, items) =>
      new Promise((resolve, reject) => {
        runs.push({ items: `${key} ${items}`, end: (error) => (error ? reject(error) : resolve()) });
      }),
  );
  const first = commits.add('a', 1);
  await setImmediate();
  const later = [commits.add('a', 2), commits.add('a', 3), commits.add('b', 4)];
  await setImmediate();
  runs[0]?.end(new Error('EIO'));
  await assert.rejects(first, /EIO/);
  await setImmediate();
  assert.deepEqual(
    runs.map(({ items }) => items),
    ['a 1', 'b 4', 'a 2,3'],
  );
  for (const { end } of runs) end();
  await Promise.all(later);
});
