import { type Static, Type } from '@sinclair/typebox';
import { PROBLEM_KINDS } from '../../../admin/index.js';
import { level, sentence } from './overview.js';
import { count, flag, list, oneOf, text } from './schema.js';

const problem = Type.Object({
  kind: oneOf(PROBLEM_KINDS),
  cause: text,
  level,
  path: text,
  block: text,
  happened: text,
  next: text,
});

const cause = Type.Object({ ...sentence.properties, blocks: count, files: count, unreadableFiles: count });
export type Cause = Static<typeof cause>;

export const health = Type.Object({
  atMs: count,
  causes: list(cause),
  /** False when the counts of the causes are lower bounds. */
  causesComplete: flag,
  counts: Type.Object({ missing: count, corrupt: count, differing: count, underReplicated: count, openFiles: count }),
  complete: flag,
  problems: list(problem),
});

const counted = Type.Object({ name: text, count });
const users = list(Type.Object({ name: text, count, operations: list(counted) }));
const directories = list(Type.Object({ path: text, count }));
export const busiest = Type.Object({
  minutes: count,
  operations: list(counted),
  users,
  /** By caller context. */
  jobs: list(counted),
  directories,
  throttles: list(Type.Object({ user: text, callsPerSecond: count })),
  /** The namenodes whose calls are missing. */
  unreachable: list(text),
});
