import { type Static, Type } from '@sinclair/typebox';
import { clusterOverviewSchema } from './overview.js';
import { arraySchema, countSchema, nullableSchema, numberSchema, stringSchema } from './schema.js';

const measured = nullableSchema(numberSchema);

/** One sample of the history; null for values that were not measured. */
const sample = Type.Object({
  atMs: countSchema,
  operations: measured,
  bytesRead: measured,
  bytesWritten: measured,
  latencyP50Ms: measured,
  latencyP99Ms: measured,
  usedBytes: measured,
  capacityBytes: measured,
  underReplicated: measured,
  missing: measured,
  files: measured,
});

/** The live updates for open console pages. Each field is present only when it has changed. */
export const consoleLiveUpdatesSchema = Type.Object({
  overview: clusterOverviewSchema,
  sample,
  datanodes: Type.Object({ mark: stringSchema }),
});
export type ConsoleLiveUpdates = Static<typeof consoleLiveUpdatesSchema>;

const column = arraySchema(measured);

export const metricsHistorySchema = Type.Object({
  stepMs: countSchema,
  startMs: countSchema,
  series: Type.Object({
    operations: column,
    bytesRead: column,
    bytesWritten: column,
    latencyP50Ms: column,
    latencyP99Ms: column,
    usedBytes: column,
    capacityBytes: column,
    underReplicated: column,
    missing: column,
    files: column,
  }),
});
