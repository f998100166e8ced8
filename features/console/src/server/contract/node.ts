import { count, list, number, orNull, text } from '@rfs/namenode/endpoints';
import { type Static, Type } from '@sinclair/typebox';

const disk = Type.Object({
  path: text,
  type: text,
  capacityBytes: orNull(count),
  usedBytes: count,
  remainingBytes: count,
});

/** The details that a daemon reports about itself. A field is null if it is not reported, as by an Apache datanode. */
export const node = Type.Object({
  atMs: count,
  /** Why the node could not be queried. */
  failure: orNull(text),
  release: orNull(text),
  startedMs: orNull(count),
  memoryBytes: orNull(count),
  openFiles: orNull(count),
  term: orNull(count),
  /** The restarts of a member with its current name directory. */
  restarts: orNull(count),
  /** The reads that a namenode has served itself since `startedMs`. */
  readsServed: orNull(count),
  /** The healthy disks of a datanode. */
  disks: list(disk),
});
export type NodeJson = Static<typeof node>;

export const nodeHistory = Type.Object({
  stepMs: count,
  startMs: count,
  series: Type.Unsafe<Readonly<Record<string, readonly (number | null)[]>>>(
    Type.Object({}, { additionalProperties: list(orNull(number)) }),
  ),
});
