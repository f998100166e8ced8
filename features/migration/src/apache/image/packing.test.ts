import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ByteReader, type Codec, encodeToBytes, MAX_LONG } from '@rfs/base/bytes';
import { idFromText } from '@rfs/base/ids';
import { ImageDirectory, ImageFile, StringTablePacker, StringTableUnpacker } from './index.js';

function again<T>(codec: Codec<T>, message: T): T {
  const bytes = encodeToBytes(codec, message);
  return codec.decode(new ByteReader(bytes), bytes.length);
}

for (const [layout, maskBits] of [
  [-64, 0],
  [-65, 3],
] as const) {
  test(`what is packed for layout ${layout} is unpacked, also with numbers that need all 24 bits of a half`, () => {
    const packer = new StringTablePacker(layout);
    for (let at = 0; at < 70_000; at++) packer.permission({ owner: `u${at}`, group: `g${at}`, mode: 0 });
    const permission = { owner: 'ann', group: 'staff', mode: 0o1750 };
    const entry = { scope: 1, type: 1, access: 5, name: 'staff' };
    const xattr = { namespace: 4, name: 'hdfs.crypto.encryption.zone', value: Uint8Array.of(1) };
    const packed = [packer.permission(permission), packer.aclEntry(entry), packer.xattr(xattr)] as const;
    const { header, entries } = packer.table();
    assert.equal(header.maskBits, maskBits);
    const unpacker = new StringTableUnpacker(header, entries);
    assert.deepEqual(unpacker.permission(packed[0]), permission);
    assert.deepEqual(unpacker.aclEntry(packed[1]), entry);
    assert.deepEqual(unpacker.xattr(packed[2]), xattr);
  });
}

test('a string table without mask bits has one numbering, and a name that it lacks is refused', () => {
  const unpacker = new StringTableUnpacker({ maskBits: 0 }, [
    { id: 1, str: 'hdfs' },
    { id: 2, str: 'supergroup' },
  ]);
  assert.deepEqual(unpacker.permission({ high: 0x100, low: 0x201ed }), {
    owner: 'hdfs',
    group: 'supergroup',
    mode: 0o755,
  });
  assert.throws(() => unpacker.permission({ high: 0x300, low: 0x201ed }), /no name 3/);
});

test('the codecs keep all 64 bits of permissions, quotas and the ids of block groups', () => {
  const permission = { low: 0xffff01ed, high: 0xffffffff };
  const directory = again(ImageDirectory, { nsQuota: MAX_LONG, dsQuota: -1, permission });
  assert.deepEqual([directory.nsQuota, directory.dsQuota, directory.permission], [MAX_LONG, -1, permission]);
  assert.equal(encodeToBytes(ImageDirectory, { nsQuota: MAX_LONG }).toString('hex'), '10ffffffffffffffff7f');
  const block = { blockId: idFromText('-9223372036854775792'), genStamp: 2 ** 41, numBytes: 1 };
  assert.deepEqual(again(ImageFile, { blocks: [block] }).blocks, [block]);
});
