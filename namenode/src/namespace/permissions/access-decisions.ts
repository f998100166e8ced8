import { isStagingName, STAGING_INFIX } from '@rfs/protocol/attributes';
import type { AccessPolicyVerdict, AccessRequest } from '../../policy-engine/index.js';
import type { Authorizer } from '../tree/authorizer.js';
import { Access } from './access.js';

/** A check under an authorizer, and its outcome. */
export interface AccessDecision {
  readonly request: AccessRequest;
  /** The path of the call. The request may be about one of its ancestors. */
  readonly resource: string;
  readonly allowed: boolean;
  /** Undefined if the authorizer has left the request undecided. */
  readonly verdict: AccessPolicyVerdict | undefined;
}

/** What an authorizer needs to know of a call, besides the user. */
export interface AuthorizerCallInfo {
  /** The client's IP address; empty if it is unknown. */
  readonly address: string;
  /** The time in ms since the epoch. For a write, this is the time in the log. */
  nowMs(): number;
  /** Receives the decisions that should be audited. */
  readonly observe?: ((decision: AccessDecision) => void) | undefined;
}

/**
 * The facts of a call with an unknown address and time. Conditions on either cannot be evaluated, so they can only
 * deny.
 */
export const UNKNOWN_AUTHORIZER_CALL_INFO: AuthorizerCallInfo = { address: '', nowMs: () => Number.NaN };

const SNAPSHOT = /\/\.snapshot(?:\/[^/]+|$)/;

const STAGED: AccessPolicyVerdict = {
  allowed: false,
  policyId: -1,
  policyVersion: 0,
  policyName: 'the rule that staged data is private',
  isAudited: true,
};

/**
 * The gateways stage data under temporary names, which the policies for its destination need not match. So a staged
 * file or an upload is private to its owner. Returns the denial for any other user.
 */
export function denyOthersStagedFiles({ path, user, owner }: AccessRequest): AccessPolicyVerdict | undefined {
  return user !== owner && path.includes(STAGING_INFIX) && path.split('/').some(isStagingName) ? STAGED : undefined;
}

/** Decides a request. Only the owner may read or write staged data, regardless of the policies. */
export function accessVerdictFor(authorizer: Authorizer, request: AccessRequest): AccessPolicyVerdict | undefined {
  const denial = (request.access & ~Access.EXECUTE) === 0 ? undefined : denyOthersStagedFiles(request);
  return denial ?? policyVerdictFor(authorizer, request);
}

/** The verdict of the policies alone. Unlike in Ranger, a denial of `/a/x` also covers `/a/.snapshot/s/x`. */
export function policyVerdictFor(authorizer: Authorizer, request: AccessRequest): AccessPolicyVerdict | undefined {
  // As in Ranger, no policy decides a request without access types.
  if (request.access === Access.NONE) return undefined;
  const verdict = authorizer.decide(request);
  if (verdict?.allowed === false || !request.path.includes('/.snapshot')) return verdict;
  const live = authorizer.decide({ ...request, path: request.path.replace(SNAPSHOT, '') || '/' });
  return live?.allowed === false ? live : verdict;
}
