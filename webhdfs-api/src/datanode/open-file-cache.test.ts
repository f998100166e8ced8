import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { type FileOpener, OpenFileCache } from './open-file-cache.js';

function files(isClosed = true) {
  const clock = new VirtualClock();
  const cache = new OpenFileCache(clock);
  const lookups: string[] = [];
  const newUser = () => {
    const opener: FileOpener = async (path) => {
      lookups.push(path);
      if (path === '/none') throw new Error('not there');
      return { isClosed, lengthBytes: 0, stream: () => assert.fail('no test here reads a file') };
    };
    return (path: string, redirectId: string | undefined) => cache.open(opener, path, redirectId);
  };
  return { open: newUser(), newUser, clock, lookups };
}

test('requests with the same redirect fetch the block locations only once, even at the same time', async () => {
  const { open, lookups } = files();
  const [first, second] = await Promise.all([open('/a', 'a'), open('/a', 'a')]);
  assert.equal(first, second);
  assert.equal(await open('/a', 'a'), first);
  assert.deepEqual(lookups, ['/a']);
});

test('block locations are fetched again for another redirect, path or user, without a redirect, and after they expire', async () => {
  const { open, newUser, clock, lookups } = files();
  await open('/a', 'a');
  await open('/a', 'b');
  await open('/b', 'a');
  await newUser()('/b', 'a');
  await open('/a', undefined);
  assert.equal(lookups.length, 5);
  clock.advance(10_000);
  await open('/a', 'b');
  assert.equal(lookups.length, 6);
});

test('files that are being written and refusals are not cached', async () => {
  const growing = files(false);
  await growing.open('/a', 'a');
  await growing.open('/a', 'a');
  assert.equal(growing.lookups.length, 2);
  const { open, lookups } = files();
  await assert.rejects(open('/none', 'a'));
  await assert.rejects(open('/none', 'a'));
  assert.equal(lookups.length, 2);
});

test('the number of cached files is limited for all users together', async () => {
  const { open, newUser, lookups } = files();
  await open('/a', 'a');
  for (let i = 0; i < 2000; i++) await newUser()('/b', `${i}`);
  await open('/a', 'a');
  assert.equal(lookups.length, 2002);
});
