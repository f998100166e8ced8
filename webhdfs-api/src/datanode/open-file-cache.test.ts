import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { OpenFileCache, type SharedReadableFile } from './open-file-cache.js';

function files(isClosed = true): { files: OpenFileCache; clock: VirtualClock; lookups: string[] } {
  const clock = new VirtualClock();
  const lookups: string[] = [];
  const open = async (path: string): Promise<SharedReadableFile> => {
    lookups.push(path);
    if (path === '/none') throw new Error('not there');
    return { isClosed, lengthBytes: 0, stream: () => assert.fail('no test here reads a file') };
  };
  return { files: new OpenFileCache(open, clock), clock, lookups };
}

test('requests with the same redirect fetch the block locations only once, even at the same time', async () => {
  const { files: shared, lookups } = files();
  const [first, second] = await Promise.all([shared.open('/a', 'a'), shared.open('/a', 'a')]);
  assert.equal(first, second);
  assert.equal(await shared.open('/a', 'a'), first);
  assert.deepEqual(lookups, ['/a']);
});

test('block locations are fetched again for another redirect or path, without a redirect, and after they expire', async () => {
  const { files: shared, clock, lookups } = files();
  await shared.open('/a', 'a');
  await shared.open('/a', 'b');
  await shared.open('/b', 'a');
  await shared.open('/a', undefined);
  assert.equal(lookups.length, 4);
  clock.advance(10_000);
  await shared.open('/a', 'a');
  assert.equal(lookups.length, 5);
});

test('files that are being written and refusals are not cached', async () => {
  const growing = files(false);
  await growing.files.open('/a', 'a');
  await growing.files.open('/a', 'a');
  assert.equal(growing.lookups.length, 2);
  const { files: shared, lookups } = files();
  await assert.rejects(shared.open('/none', 'a'));
  await assert.rejects(shared.open('/none', 'a'));
  assert.equal(lookups.length, 2);
});

test('the number of cached files is limited', async () => {
  const { files: shared, lookups } = files();
  for (let i = 0; i < 1000; i++) await shared.open(`/${i}`, 'a');
  await shared.open('/0', 'a');
  assert.equal(lookups.length, 1001);
});
