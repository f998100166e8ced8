import { RingBuffer } from '@rfs/base/collections';
import type { Failure } from '@rfs/base/failure';

/**
 * Looks up the groups of a user, with the primary group first. An unknown user has no groups. A failure means that the
 * groups cannot be known now.
 */
export type GroupLookup = (user: string, done: (groups: readonly string[] | Failure) => void) => void;

/** A large job can bring many new users at once, and the machine has other work too. */
const MAX_RUNNING = 8;

/** Runs only a few lookups at the same time. */
export function limitConcurrentLookups(lookup: GroupLookup): GroupLookup {
  // Each connection has one user, so there are never more waiting lookups than connections.
  const waiting = new RingBuffer<() => void>();
  let running = 0;
  const run: GroupLookup = (user, done) => {
    running++;
    lookup(user, (groups) => {
      running--;
      waiting.shift()?.();
      done(groups);
    });
  };
  return (user, done) => {
    if (running < MAX_RUNNING) run(user, done);
    else waiting.push(() => run(user, done));
  };
}
