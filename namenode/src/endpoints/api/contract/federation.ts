import { type Static, Type } from '@sinclair/typebox';
import { count, flag, list, number, oneOf, orNull, requestBody, text } from './schema.js';

const moveKind = oneOf(['move', 'merge', 'spread']);

/** `percent` is the nameservice's share of a directory's entries. */
export const owners = list(Type.Object({ nameservice: text, percent: count }));

const member = Type.Object({
  name: text,
  /** A learner is still catching up, and becomes a voter afterwards. */
  role: oneOf(['leader', 'follower', 'journal', 'reader', 'learner', 'unknown']),
  url: orNull(text),
  deadMs: orNull(count),
  /** The utilization of the member's main thread. */
  cpu: orNull(number),
});

const nameservice = Type.Object({
  name: text,
  /** Why the nameservice does not respond. */
  problem: orNull(text),
  /** Rates are per second. */
  load: orNull(
    Type.Object({
      calls: number,
      changes: number,
      entries: count,
      blocks: count,
      missingBlocks: count,
      safeMode: flag,
    }),
  ),
  members: list(member),
  /** The busiest subtrees first. */
  subtrees: list(Type.Object({ path: text, calls: number, entries: count })),
});

const move = Type.Object({
  id: count,
  kind: moveKind,
  path: text,
  user: text,
  targets: list(text),
  state: oneOf(['waiting', 'running', 'done', 'cancelled', 'failed']),
  acceptedMs: count,
  endedMs: orNull(count),
  /** The number of entries moved or copied so far, and the estimated total. */
  entries: count,
  expectedEntries: orNull(count),
  frozenMs: count,
  problem: orNull(text),
});

export const federation = Type.Object({
  /** Why the root group does not respond. If set, the status comes from this namenode's copy of the mount table. */
  problem: orNull(text),
  /** True only for a superuser. If false, all fields that contain a path are omitted. */
  hasPaths: flag,
  nameservices: list(nameservice),
  mountPoints: list(Type.Object({ path: text, owners })),
  moves: list(move),
  controller: orNull(
    Type.Object({
      acts: text,
      maxCalls: count,
      maxEntries: count,
      spares: list(text),
      advice: list(Type.Object({ id: text, action: text, reason: text, canBeFollowed: flag })),
    }),
  ),
});
export type Federation = Static<typeof federation>;

export const moveRequest = requestBody({ kind: moveKind, path: text, nameservice: Type.Optional(text) });
export const cancelRequest = requestBody({ id: count });
export const followRequest = requestBody({ id: text });
