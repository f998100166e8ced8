import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@rfs/base/system';
import type { RfsEntryProto } from '@rfs/protocol/messages';
import { decodeS3XAttr, MAX_PARTS } from './attributes.js';
import type { Bucket } from './bucket.js';
import { createObjectXAttrBuilder, readSensitiveMetadata } from './object-description.js';
import { packParts, unpackParts } from './parts.js';

/** dfs.namenode.fs-limits.max-xattr-size */
const MAX_XATTR_BYTES = 16_384;
const random = seededRandom(1);
const newKey = () => ({ algorithm: 'aes-128-ctr', key: random.bytes(16), iv: random.bytes(16) });

test('encrypted object metadata fits into an extended attribute, and keeps as much multipart information as fits', () => {
  const fileKey = newKey();
  const headers = [['content-disposition', 'x'.repeat(8000)]] as const;
  const lastPart = (count: number, lengthOf: (at: number) => number) => {
    const parts = Array.from({ length: count }, (_, at) => ({ lengthBytes: lengthOf(at), checksum: 'AAAAAA==' }));
    const description = { etag: '0'.repeat(32), parts: packParts(parts), uploadId: '0'.repeat(42) };
    const xattrs = createObjectXAttrBuilder({ env: { random } } as Bucket, fileKey, description, { headers, tags: [] })(
      '9'.repeat(70),
    );
    assert.ok(xattrs[0]!.name.length + xattrs[0]!.value!.length <= MAX_XATTR_BYTES);
    const stored = decodeS3XAttr({ xattrs } as RfsEntryProto, 's3.object')!;
    assert.deepEqual(
      [readSensitiveMetadata(stored, fileKey).headers, readSensitiveMetadata(stored, newKey()).headers],
      [headers, []],
    );
    const lengthBytes = parts.reduce((sum, part) => sum + part.lengthBytes, 0);
    return unpackParts({ ...readSensitiveMetadata(stored, fileKey), lengthBytes })?.at(-1);
  };
  assert.deepEqual(
    lastPart(355, () => 7),
    { number: 355, offset: 2478, lengthBytes: 7, checksum: 'AAAAAA==' },
  );
  assert.deepEqual(
    lastPart(MAX_PARTS, () => 7),
    { number: 10_000, offset: 69_993, lengthBytes: 7, checksum: undefined },
  );
  assert.equal(
    lastPart(MAX_PARTS, (at) => at),
    undefined,
  );
});
