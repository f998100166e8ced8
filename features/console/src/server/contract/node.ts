import { count, list, number, orNull, text } from '@rfs/namenode/endpoints';
import { type Static, Type } from '@sinclair/typebox';

const disk = Type.Object({
  path: text,
  type: text,
  usedBytes: count,
  remainingBytes: count,
});

/** What a daemon says about itself. Null: it does not say it, as an Apache datanode. */
export const node = Type.Object({
  atMs: count,
  /** Why it could not be asked. */
  failure: orNull(text),
  release: orNull(text),
  startedMs: orNull(count),
  memoryBytes: orNull(count),
  openFiles: orNull(count),
  term: orNull(count),
  /** The disks of a datanode that work. */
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
