import type { Failure } from '@rfs/base/failure';

/**
 * Looks up the groups of a user, with the primary group first. An unknown user has no groups. A failure means that the
 * groups cannot be known now.
 */
export type GroupLookup = (user: string, done: (groups: readonly string[] | Failure) => void) => void;

/** The caller whose request needs a lookup. */
export interface LookupRequester {
  readonly user: string;
  /** If there is one, the lookup counts for this user, because the other name is freely chosen. */
  readonly realUser?: string | undefined;
  /** True when the caller has disconnected. */
  isGone?(): boolean;
}
