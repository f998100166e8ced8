import type { ByteWriter } from '@rfs/base/bytes';
import type { Random } from '@rfs/base/env';

const DEEPEST = 5;
const MAX_FIELDS = 8;

/** Writes a message of no declared type. Its field numbers and wire types are often those of real messages. */
export function writeRandomProtobufMessage(writer: ByteWriter, random: Random, depth = 0): void {
  for (let left = random.below(MAX_FIELDS); left > 0; left--) {
    const field = random.below(20) === 0 ? random.uint32() >>> random.below(29) : 1 + random.below(12);
    const kind = [0, 0, 2, 2, 2, 1, 5, 3, 4, 6][random.below(10)] as number;
    writer.varint32(((field << 3) | kind) >>> 0);
    if (kind === 0) writeVarint(writer, random);
    else if (kind === 1) writer.bytes(random.bytes(8));
    else if (kind === 5) writer.bytes(random.bytes(4));
    else if (kind === 2) writeDelimited(writer, random, depth);
  }
}

function writeVarint(writer: ByteWriter, random: Random): void {
  switch (random.below(5)) {
    case 0:
      writer.varint32(random.below(4));
      return;
    case 1:
      writer.varint32(random.uint32());
      return;
    case 2:
      writer.varint64(-1 - random.below(1000));
      return;
    case 3:
      writer.varintExact((BigInt(random.uint32()) << 32n) | BigInt(random.uint32()));
      return;
    default:
      // A varint that is longer than allowed.
      writer.bytes(new Uint8Array(9 + random.below(3)).fill(0x80 | random.below(128)));
  }
}

function writeDelimited(writer: ByteWriter, random: Random, depth: number): void {
  const at = writer.beginDelimited();
  const kind = random.below(4);
  if (kind === 0)
    writer.utf8(['/', '/fuzz', '/fuzz/a/../b', '//', '', 'x'.repeat(300), 'ü'][random.below(7)] as string);
  else if (kind === 1) writer.bytes(random.bytes(random.below(40)));
  else if (depth < DEEPEST) writeRandomProtobufMessage(writer, random, depth + 1);
  writer.endDelimited(at);
}
