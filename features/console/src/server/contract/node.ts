import { arraySchema, countSchema, nullableSchema, numberSchema, stringSchema } from '@rfs/namenode/endpoints';
import { type Static, Type } from '@sinclair/typebox';

const disk = Type.Object({
  path: stringSchema,
  type: stringSchema,
  capacityBytes: nullableSchema(countSchema),
  usedBytes: countSchema,
  remainingBytes: countSchema,
});

/** The details that a daemon reports about itself. A field is null if it is not reported, as by an Apache datanode. */
export const nodeDetailsSchema = Type.Object({
  atMs: countSchema,
  /** Why the node could not be queried. */
  failure: nullableSchema(stringSchema),
  release: nullableSchema(stringSchema),
  startedMs: nullableSchema(countSchema),
  memoryBytes: nullableSchema(countSchema),
  openFiles: nullableSchema(countSchema),
  term: nullableSchema(countSchema),
  /** The restarts of a member with its current name directory. */
  restarts: nullableSchema(countSchema),
  /** The reads that a namenode has served itself since `startedMs`. */
  readsServed: nullableSchema(countSchema),
  /** The healthy disks of a datanode. */
  disks: arraySchema(disk),
});
export type NodeDetailsJson = Static<typeof nodeDetailsSchema>;

export const nodeMetricsHistorySchema = Type.Object({
  stepMs: countSchema,
  startMs: countSchema,
  series: Type.Unsafe<Readonly<Record<string, readonly (number | null)[]>>>(
    Type.Object({}, { additionalProperties: arraySchema(nullableSchema(numberSchema)) }),
  ),
});
