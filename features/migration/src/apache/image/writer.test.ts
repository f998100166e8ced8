import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ByteReader } from '@rfs/base/bytes';
import { ImageCreatedName, ImageSummary, ImageWriter, SECTION_NAMES } from './index.js';

test('the summary at the end of an image names the bytes of each section, also across pieces', () => {
  const pieces: Buffer[] = [];
  const writer = new ImageWriter(-67, (bytes) => pieces.push(Buffer.from(bytes)));
  const names = SECTION_NAMES.filter((name) => name !== 'STRING_TABLE');
  for (const name of names) writer.section(name, () => writer.add(ImageCreatedName, { name: Buffer.alloc(3e5, name) }));
  const size = writer.finish();
  const image = Buffer.concat(pieces);
  assert.ok(pieces.length > 1);
  assert.deepEqual([image.length, image.toString('latin1', 0, 8)], [size, 'HDFSIMG1']);

  const reader = new ByteReader(image, size - 4 - image.readUInt32BE(size - 4));
  const { layoutVersion, sections } = ImageSummary.decode(reader, reader.delimitedEnd());
  assert.equal(layoutVersion | 0, -67);
  assert.deepEqual(
    sections.map(({ name }) => name),
    [...names, 'STRING_TABLE'],
  );
  for (const { name = '', offset = 0, length = 0 } of sections.slice(0, -1)) {
    reader.reset(image, offset, offset + length);
    assert.deepEqual(
      ImageCreatedName.decode(reader, reader.delimitedEnd()).name,
      new Uint8Array(Buffer.alloc(3e5, name)),
    );
    assert.equal(reader.remaining, 0);
  }
});
