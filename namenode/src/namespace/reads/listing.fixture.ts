import assert from 'node:assert/strict';
import { isFailure } from '@rfs/base/failure';
import type { Caller } from '../permissions/caller.js';
import type { InodeTree } from '../tree/tree.js';
import { getListing } from './listing.js';

/** The names in a listing, or the code of its refusal. Pages of 1, 2 and 3 entries must give the same. */
export function listEntryNames(tree: InodeTree, caller: Caller, path: string): string[] | string | undefined {
  const whole = getListing(tree, caller, path, '');
  if (whole === undefined || isFailure(whole)) return whole?.code;
  const names = whole.entries.map(({ name }) => name);
  for (const size of [1, 2, 3]) {
    for (let from = 0; from < names.length; from += size) {
      const page = getListing(tree, caller, path, names[from - 1] ?? '', size);
      assert.ok(page !== undefined && !isFailure(page));
      assert.deepEqual(
        [page.entries.map(({ name }) => name), page.remaining > 0],
        [names.slice(from, from + size), from + size < names.length],
        `page of ${size} in ${path}`,
      );
    }
  }
  return names;
}
