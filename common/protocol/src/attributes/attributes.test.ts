import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import * as fc from 'fast-check';
import {
  aclFromModeAndEntries,
  aclFromProto,
  aclToProto,
  decodeXAttrValue,
  encodeXAttrValue,
  formatAclEntry,
  formatXAttrName,
  parseAclSpec,
  parseXAttrName,
} from './index.js';

const name = fc.constantFrom('', 'ann', 'x-y.z', 'größe');
const entry = fc.record(
  { scope: fc.nat({ max: 1 }), type: fc.nat({ max: 3 }), access: fc.nat({ max: 7 }), name },
  { noNullPrototype: true },
);

test('ACL entries are unchanged after writing and reading them, as text and as messages', async () => {
  await fc.assert(
    fc.property(fc.array(entry), (entries) => {
      assert.deepEqual(parseAclSpec(entries.map(formatAclEntry).join(','), true), entries);
      assert.deepEqual(aclFromProto(aclToProto(entries)), entries);
    }),
  );
});

test('an entry that is to be removed has no access bits', () => {
  assert.deepEqual(parseAclSpec('default:user:ann,mask:', false), [
    { scope: 1, type: 0, access: 0, name: 'ann' },
    { scope: 0, type: 2, access: 0, name: '' },
  ]);
  for (const wrong of ['user:ann:r--', ':', 'default', 'owner:ann'])
    assert.ok(isFailure(parseAclSpec(wrong, false)), wrong);
  for (const wrong of ['user:ann', 'user:ann:rwz', 'user:ann:r--:x'])
    assert.ok(isFailure(parseAclSpec(wrong, true)), wrong);
});

test('when there are entries for named users, the group bits of the mode are the mask', () => {
  const text = (beside: string): string => {
    const entries = parseAclSpec(beside, true);
    return isFailure(entries) ? entries.message : aclFromModeAndEntries(0o751, entries).map(formatAclEntry).join(',');
  };
  assert.equal(text(''), 'user::rwx,group::r-x,other::--x');
  assert.equal(text('user:ann:rwx,group::r--'), 'user::rwx,user:ann:rwx,group::r--,mask::r-x,other::--x');
});

test('values and names of extended attributes are unchanged after writing and reading them', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 20 }), (bytes) => {
      for (const encoding of ['HEX', 'BASE64'] as const) {
        assert.deepEqual(
          Buffer.from(decodeXAttrValue(encodeXAttrValue(bytes, encoding)) as Uint8Array),
          Buffer.from(bytes),
        );
      }
    }),
  );
  assert.equal(encodeXAttrValue(Buffer.from('red'), 'TEXT'), '"red"');
  const xattr = parseXAttrName('Trusted.a.b');
  assert.equal(isFailure(xattr) ? xattr.message : formatXAttrName(xattr), 'trusted.a.b');
  for (const wrong of ['a', 'us.a', 'user.', 'owner.a', '']) assert.ok(isFailure(parseXAttrName(wrong)), wrong);
});
