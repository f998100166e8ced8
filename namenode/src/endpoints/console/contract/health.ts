import { Type } from '@sinclair/typebox';
import { PROBLEM_KINDS } from '../../../admin/index.js';
import { level } from './overview.js';
import { count, flag, list, oneOf, text } from './schema.js';

const problem = Type.Object({ kind: oneOf(PROBLEM_KINDS), level, path: text, block: text, happened: text, next: text });

export const health = Type.Object({
  atMs: count,
  counts: Type.Object({ missing: count, corrupt: count, differing: count, underReplicated: count, openFiles: count }),
  complete: flag,
  problems: list(problem),
});

const counted = Type.Object({ name: text, count });
const users = list(Type.Object({ name: text, count, operations: list(counted) }));
const directories = list(Type.Object({ path: text, count }));
export const busiest = Type.Object({ minutes: count, operations: list(counted), users, directories });
