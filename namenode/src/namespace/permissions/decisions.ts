import type { AccessRequest, Verdict } from '@rfs/ranger/engine';
import type { Authorizer } from '../tree/authorizer.js';

/** A check under an authorizer, and its outcome. */
export interface Decision {
  readonly request: AccessRequest;
  /** The path of the call. The request may be about one of its ancestors. */
  readonly resource: string;
  readonly allowed: boolean;
  /** Undefined if the authorizer has left it undecided. */
  readonly verdict: Verdict | undefined;
}

/** What an authorizer needs to know of a call, besides the user. */
export interface CallFacts {
  /** The client's IP address; empty if it is unknown. */
  readonly address: string;
  /** Ms since the epoch. For a change it is the time in the log. */
  nowMs(): number;
  /** Gets the decisions that are worth an audit record. */
  readonly observe?: ((decision: Decision) => void) | undefined;
}

/** Conditions on the address and the time cannot be decided for this call, so they only deny. */
export const UNKNOWN_CALL: CallFacts = { address: '', nowMs: () => Number.NaN };

const SNAPSHOT = /\/\.snapshot(?:\/[^/]+|$)/;

/** Asks an authorizer. Unlike in Ranger, a denial of `/a/x` also covers `/a/.snapshot/s/x`. */
export function verdictFor(authorizer: Authorizer, request: AccessRequest): Verdict | undefined {
  const verdict = authorizer.decide(request);
  if (verdict?.allowed === false || !request.path.includes('/.snapshot')) return verdict;
  const live = authorizer.decide({ ...request, path: request.path.replace(SNAPSHOT, '') || '/' });
  return live?.allowed === false ? live : verdict;
}
