import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AclScope, AclType } from '@rfs/protocol/attributes';
import * as fc from 'fast-check';
import { type FileRights, modeOfReplacement } from './replacement-mode.js';

const access = fc.integer({ min: 0, max: 7 });
const entry = (type: number, name: string) =>
  access.map((bits) => ({ scope: AclScope.ACCESS, type, name, access: bits }));
const rights: fc.Arbitrary<FileRights> = fc.record({
  mode: fc.integer({ min: 0, max: 0o777 }),
  group: fc.constantFrom(1, 2),
  entries: fc.oneof(fc.constant([]), fc.tuple(entry(AclType.USER, 'bob'), entry(AclType.GROUP, ''))),
});

/** The access of a user who is not the owner, as POSIX defines it. */
function accessOf({ mode, group, entries }: FileRights, user: string, groups: readonly number[]): number {
  const mask = (mode >> 3) & 7;
  const named = entries.find(({ name }) => name === user);
  if (named !== undefined) return named.access & mask;
  return groups.includes(group) ? (entries.at(-1)?.access ?? 7) & mask : mode & 7;
}

test('a replacement gives no user a right that the old file or the requested mode has denied', async () => {
  await fc.assert(
    fc.property(rights, rights, fc.constantFrom('bob', 'eve'), fc.subarray([1, 2]), (old, fresh, user, groups) => {
      const mode = modeOfReplacement(old, fresh);
      const allowed = accessOf(old, user, groups) & accessOf(fresh, user, groups);
      assert.equal(accessOf({ ...fresh, mode }, user, groups) & ~allowed, 0);
      assert.equal(mode & 0o700, fresh.mode & 0o700);
      assert.equal(modeOfReplacement(old, old), old.mode);
    }),
    { numRuns: 2000 },
  );
});
