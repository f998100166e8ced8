import { type Static, Type } from '@sinclair/typebox';
import { overview } from './overview.js';
import { count, list, number, orNull, text } from './schema.js';

const measured = orNull(number);

/** One sample of the history; null for values that were not measured. */
const sample = Type.Object({
  atMs: count,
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
export const updates = Type.Object({ overview, sample, datanodes: Type.Object({ mark: text }) });
export type Updates = Static<typeof updates>;

const column = list(measured);

export const history = Type.Object({
  stepMs: count,
  startMs: count,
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
