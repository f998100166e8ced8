import { type Static, Type } from '@sinclair/typebox';
import {
  arraySchema,
  booleanSchema,
  countSchema,
  enumSchema,
  nullableSchema,
  numberSchema,
  requestBodySchema,
  stringSchema,
} from './schema.js';

const moveKind = enumSchema(['move', 'merge', 'spread']);

/** `percent` is the nameservice's share of a directory's entries. */
export const owningNameservicesSchema = arraySchema(Type.Object({ nameservice: stringSchema, percent: countSchema }));

const member = Type.Object({
  name: stringSchema,
  /** A learner is still catching up, and becomes a voter afterwards. */
  role: enumSchema(['leader', 'follower', 'journal', 'reader', 'learner', 'unknown']),
  url: nullableSchema(stringSchema),
  deadMs: nullableSchema(countSchema),
  /** The utilization of the member's main thread, from 0 to 1. */
  cpu: nullableSchema(numberSchema),
});

const nameservice = Type.Object({
  name: stringSchema,
  /** Why the nameservice does not respond. */
  problem: nullableSchema(stringSchema),
  /** Rates are per second. */
  load: nullableSchema(
    Type.Object({
      calls: numberSchema,
      changes: numberSchema,
      entries: countSchema,
      blocks: countSchema,
      missingBlocks: countSchema,
      safeMode: booleanSchema,
    }),
  ),
  members: arraySchema(member),
  /** The busiest subtrees first. */
  subtrees: arraySchema(Type.Object({ path: stringSchema, calls: numberSchema, entries: countSchema })),
});

const move = Type.Object({
  id: countSchema,
  kind: moveKind,
  path: stringSchema,
  user: stringSchema,
  targets: arraySchema(stringSchema),
  state: enumSchema(['waiting', 'running', 'done', 'cancelled', 'failed']),
  acceptedMs: countSchema,
  endedMs: nullableSchema(countSchema),
  /** The number of entries moved or copied so far, and the estimated total. */
  entries: countSchema,
  expectedEntries: nullableSchema(countSchema),
  frozenMs: countSchema,
  problem: nullableSchema(stringSchema),
});

export const federationStatusSchema = Type.Object({
  /** Why the root group does not respond. If set, the status comes from this namenode's copy of the mount table. */
  problem: nullableSchema(stringSchema),
  /** True only for a superuser. If false, all fields that contain a path are omitted. */
  hasPaths: booleanSchema,
  /** The first is the root group. */
  nameservices: arraySchema(nameservice),
  mountPoints: arraySchema(Type.Object({ path: stringSchema, owners: owningNameservicesSchema })),
  moves: arraySchema(move),
  controller: nullableSchema(
    Type.Object({
      acts: stringSchema,
      maxCalls: countSchema,
      maxEntries: countSchema,
      spares: arraySchema(stringSchema),
      advice: arraySchema(
        Type.Object({ id: stringSchema, action: stringSchema, reason: stringSchema, canBeFollowed: booleanSchema }),
      ),
    }),
  ),
});
export type FederationStatusJson = Static<typeof federationStatusSchema>;

export const subtreeMoveRequestSchema = requestBodySchema({
  kind: moveKind,
  path: stringSchema,
  nameservice: Type.Optional(stringSchema),
});
export const cancelMoveRequestSchema = requestBodySchema({ id: countSchema });
export const applyControllerAdviceRequestSchema = requestBodySchema({ id: stringSchema });
