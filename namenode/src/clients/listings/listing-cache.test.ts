import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { NamespaceHarness } from '../../namespace/harness.fixture.js';
import { ListingCache } from './listing-cache.js';

test('listing requests for positions without entries do not grow the listing cache without bound', () => {
  const { tree } = NamespaceHarness.made().machine;
  const pages = new ListingCache();
  const root = tree.root()!;
  const nothing = { entries: [], remaining: 0 };
  for (let at = 0; at < 100_000; at++) pages.put(root, `after ${at}`, nothing);
  assert.ok((root.pages as ReadonlyMap<string, unknown>).size < 50_000);
  assert.ok(pages.get(root, 'after 99999') !== undefined);
  assert.equal(pages.get(root, 'after 0'), undefined);
});

test('a cached listing does not keep its directory in memory', async () => {
  const cache = new ListingCache();
  const list = () => {
    const root = NamespaceHarness.made().machine.tree.root()!;
    cache.put(root, '', { entries: [], remaining: 0 });
    return new WeakRef(root);
  };
  const directory = list();
  // A new WeakRef keeps its target until the current job ends.
  await setImmediate();
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  assert.equal(directory.deref() === undefined, true);
});
