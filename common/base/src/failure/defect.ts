import { AssertionFailure } from '../assert/index.js';
import { MalformedBytes } from '../bytes/index.js';

/** V8's error message when there is no memory for an array. */
const NO_MEMORY = /allocation failed/i;

/**
 * True for a bug of this program that a request triggers and that should have been an ordinary refusal. It happens each
 * time in the same way, and on every member of a Raft group. So only that request is refused, and all others are
 * served. Any other error is a problem of this node, such as a store that cannot be read or a lack of memory.
 */
export function isDefect(error: unknown): error is Error {
  return (
    error instanceof AssertionFailure ||
    error instanceof MalformedBytes ||
    error instanceof TypeError ||
    (error instanceof RangeError && !NO_MEMORY.test(error.message))
  );
}

/**
 * Converts an error of a component whose state differs between the members of a Raft group, such as a cache or a seeded
 * index, so that it does not pass `isDefect`. Other errors are returned unchanged.
 */
export function asLocalFault(component: string, error: unknown): unknown {
  return isDefect(error)
    ? new Error(`${component} of this node has failed: ${error.message}`, { cause: error })
    : error;
}
