import { type Static, Type } from '@sinclair/typebox';
import { count, flag, list, number, oneOf, orNull, requestBody, text } from './schema.js';

const moveKind = oneOf(['move', 'merge', 'spread']);

/** `percent` is its part of a directory's entries. */
export const owners = list(Type.Object({ nameservice: text, percent: count }));

const member = Type.Object({
  name: text,
  /** A learner catches up, and will vote. */
  role: oneOf(['leader', 'follower', 'journal', 'reader', 'learner', 'unknown']),
  url: orNull(text),
  deadMs: orNull(count),
  /** The share of the time in which its main thread works. */
  cpu: orNull(number),
});

const nameservice = Type.Object({
  name: text,
  /** Why it does not answer. */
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
  /** The hottest first. */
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
  /** Moved or copied so far, and about how many it will be. */
  entries: count,
  expectedEntries: orNull(count),
  frozenMs: count,
  problem: orNull(text),
});

export const federation = Type.Object({
  /** Why the root group does not answer. Then everything is from this namenode's copy of the mount table. */
  problem: orNull(text),
  /** False unless the caller is a superuser. Then everything with a path is left out. */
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
