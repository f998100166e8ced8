import { type Static, Type } from '@sinclair/typebox';
import { HEALTH_PROBLEM_KINDS } from '../../../admin/index.js';
import { severitySchema, statusMessageSchema } from './overview.js';
import { arraySchema, booleanSchema, countSchema, enumSchema, stringSchema } from './schema.js';

const problem = Type.Object({
  kind: enumSchema(HEALTH_PROBLEM_KINDS),
  /** The kind of its cause. */
  cause: stringSchema,
  level: severitySchema,
  path: stringSchema,
  block: stringSchema,
  happened: stringSchema,
  next: stringSchema,
});

const cause = Type.Object({
  ...statusMessageSchema.properties,
  blocks: countSchema,
  files: countSchema,
  unreadableFiles: countSchema,
});
export type ProblemCauseJson = Static<typeof cause>;

export const healthReportSchema = Type.Object({
  atMs: countSchema,
  causes: arraySchema(cause),
  /** False when the counts of the causes are lower bounds. */
  causesComplete: booleanSchema,
  counts: Type.Object({
    missing: countSchema,
    corrupt: countSchema,
    differing: countSchema,
    underReplicated: countSchema,
    openFiles: countSchema,
  }),
  complete: booleanSchema,
  problems: arraySchema(problem),
});

const counted = Type.Object({ name: stringSchema, count: countSchema });
const users = arraySchema(Type.Object({ name: stringSchema, count: countSchema, operations: arraySchema(counted) }));
const directories = arraySchema(Type.Object({ path: stringSchema, count: countSchema }));
export const topCallsSchema = Type.Object({
  minutes: countSchema,
  operations: arraySchema(counted),
  users,
  /** By caller context. */
  jobs: arraySchema(counted),
  directories,
  throttles: arraySchema(Type.Object({ user: stringSchema, callsPerSecond: countSchema })),
  /** The namenodes whose calls are missing. */
  unreachable: arraySchema(stringSchema),
});
export type TopActivityReport = Static<typeof topCallsSchema>;
