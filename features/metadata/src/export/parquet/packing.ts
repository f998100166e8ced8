import type { ByteWriter } from '@rfs/base/bytes';

/** The number of bits that a number needs. */
export function bitWidthOf(value: number): number {
  return value < 2 ** 32 ? 32 - Math.clz32(value) : 64 - Math.clz32(Math.floor(value / 2 ** 32));
}

/**
 * Writes `count` numbers from `start` on with `width` bits each, the lowest bits first. `width` is at most 45. The rest
 * of the last byte is 0. Numbers after the end of the array are written as 0.
 */
export function packBits(
  out: ByteWriter,
  values: ArrayLike<number>,
  start: number,
  count: number,
  width: number,
): void {
  out.ensure(Math.ceil((count * width) / 8) + 8);
  const { buffer } = out;
  let at = out.offset;
  let held = 0;
  let bits = 0;
  for (let i = start; i < start + count; i++) {
    const value = values[i] ?? 0;
    if (width <= 24) {
      held |= value << bits;
      bits += width;
      for (; bits >= 8; bits -= 8) {
        buffer[at++] = held;
        held >>>= 8;
      }
    } else {
      // Up to 7 + 45 bits, which a number holds exactly.
      held += value * 2 ** bits;
      bits += width;
      for (; bits >= 8; bits -= 8) {
        buffer[at++] = held % 256;
        held = Math.floor(held / 256);
      }
    }
  }
  if (bits > 0) buffer[at++] = held;
  out.offset = at;
}

/** Shorter repetitions are not worth a run. */
const SHORTEST_RUN = 8;

/** Writes numbers in Parquet's RLE/bit-packing hybrid encoding, with up to 24 bits each. */
export function writeRleHybrid(out: ByteWriter, values: ArrayLike<number>, length: number, width: number): void {
  let packedFrom = 0;
  for (let at = 0; at < length;) {
    const value = values[at] as number;
    let end = at + 1;
    while (end < length && values[end] === value) end++;
    // Only the last packed part may end between two groups of eight.
    const toPack = at + ((packedFrom - at) & 7);
    if (end - toPack >= SHORTEST_RUN) {
      writePacked(out, values, packedFrom, toPack, width);
      out.varint32((end - toPack) * 2);
      for (let rest = value, left = width; left > 0; left -= 8, rest >>>= 8) out.uint8(rest & 255);
      packedFrom = end;
    }
    at = end;
  }
  writePacked(out, values, packedFrom, length, width);
}

function writePacked(out: ByteWriter, values: ArrayLike<number>, from: number, to: number, width: number): void {
  if (to === from) return;
  const groups = Math.ceil((to - from) / 8);
  out.varint32(groups * 2 + 1);
  // The array may have old numbers after `to`. Readers ignore them, as they know how many there are.
  packBits(out, values, from, groups * 8, width);
}

/** The sizes of DELTA_BINARY_PACKED: numbers in a block, and parts of a block with a width of their own. */
const BLOCK = 128;
const PARTS = 4;
const PART = BLOCK / PARTS;
/** The largest difference between two numbers that `writeDeltaBinaryPacked` can write. */
export const MAX_DELTA_ENCODING_RANGE = 2 ** 44;

const deltas = new Float64Array(BLOCK);

/** Writes whole numbers as DELTA_BINARY_PACKED. They may differ by less than MAX_DELTA_ENCODING_RANGE. */
export function writeDeltaBinaryPacked(out: ByteWriter, values: ArrayLike<number>, length: number): void {
  out.varint32(BLOCK);
  out.varint32(PARTS);
  out.varint32(length);
  out.zigzag64(length === 0 ? 0 : (values[0] as number));
  for (let from = 1; from < length; from += BLOCK) {
    const count = Math.min(BLOCK, length - from);
    let least = Number.POSITIVE_INFINITY;
    let greatest = Number.NEGATIVE_INFINITY;
    for (let i = 0; i < count; i++) {
      const delta = (values[from + i] as number) - (values[from + i - 1] as number);
      deltas[i] = delta;
      if (delta < least) least = delta;
      if (delta > greatest) greatest = delta;
    }
    out.zigzag64(least);
    const widthsAt = out.offset;
    for (let part = 0; part < PARTS; part++) out.uint8(0);
    // PERF: many columns have the same value in most rows.
    if (least === greatest) continue;
    for (let i = 0; i < BLOCK; i++) deltas[i] = i < count ? (deltas[i] as number) - least : 0;
    for (let part = 0; part * PART < count; part++) {
      let most = 0;
      for (let i = part * PART; i < (part + 1) * PART; i++) most = Math.max(most, deltas[i] as number);
      const width = bitWidthOf(most);
      out.buffer[widthsAt + part] = width;
      if (width > 0) packBits(out, deltas, part * PART, PART, width);
    }
  }
}
