import type { ByteReader, ByteWriter } from '@rfs/base/bytes';

/** A range of one directory's snapshots: those with numbers above `after` and up to `upTo`. */
export interface SnapshotSpan {
  readonly root: number;
  readonly after: number;
  readonly upTo: number;
}

export const NO_SNAPSHOT_SPANS: readonly SnapshotSpan[] = [];

/** The parts of the spans that are above the number `after`. */
export function snapshotSpansAfter(spans: readonly SnapshotSpan[], after: number): readonly SnapshotSpan[] {
  if (spans.every((span) => span.after >= after)) return spans;
  const cut: SnapshotSpan[] = [];
  for (const { root, after: from, upTo } of spans) {
    if (upTo > after) cut.push({ root, after: Math.max(from, after), upTo });
  }
  return cut;
}

/** The parts of the spans that are not above the number `upTo`. */
export function snapshotSpansUpTo(spans: readonly SnapshotSpan[], upTo: number): readonly SnapshotSpan[] {
  if (spans.every((span) => span.upTo <= upTo)) return spans;
  return spans.filter(({ after }) => after < upTo).map((span) => ({ ...span, upTo: Math.min(span.upTo, upTo) }));
}

/** Joins two lists, the older one first. Adjacent spans become one. */
export function joinSnapshotSpans(
  older: readonly SnapshotSpan[],
  newer: readonly SnapshotSpan[],
): readonly SnapshotSpan[] {
  if (older.length === 0) return newer;
  if (newer.length === 0) return older;
  const joined = [...older];
  for (const span of newer) {
    const at = joined.findIndex(
      ({ root, after, upTo }) => root === span.root && span.after <= upTo && after <= span.upTo,
    );
    const touching = joined[at];
    if (touching === undefined) joined.push(span);
    else {
      const after = Math.min(touching.after, span.after);
      joined[at] = { root: span.root, after, upTo: Math.max(touching.upTo, span.upTo) };
    }
  }
  return joined;
}

/** The snapshots that are in both lists. */
export function intersectSnapshotSpans(
  some: readonly SnapshotSpan[],
  others: readonly SnapshotSpan[],
): readonly SnapshotSpan[] {
  const common: SnapshotSpan[] = [];
  for (const one of some) {
    for (const other of others) {
      const after = Math.max(one.after, other.after);
      const upTo = Math.min(one.upTo, other.upTo);
      if (one.root === other.root && upTo > after) common.push({ root: one.root, after, upTo });
    }
  }
  return common;
}

export function encodeSnapshotSpans(writer: ByteWriter, spans: readonly SnapshotSpan[]): void {
  writer.varint32(spans.length);
  for (const { root, after, upTo } of spans) {
    writer.varint64(root);
    writer.varint32(after);
    writer.varint32(upTo);
  }
}

export function decodeSnapshotSpans(reader: ByteReader): readonly SnapshotSpan[] {
  const count = reader.varint32();
  if (count === 0) return NO_SNAPSHOT_SPANS;
  const spans: SnapshotSpan[] = [];
  for (let i = 0; i < count; i++) {
    spans.push({ root: reader.varint64(), after: reader.varint32(), upTo: reader.varint32() });
  }
  return spans;
}
