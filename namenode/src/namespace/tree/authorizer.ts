import type { AccessPolicyVerdict, AccessRequest } from '../../policy-engine/index.js';

/**
 * An authorizer that is consulted before modes and ACLs (INodeAttributeProvider.AccessControlEnforcer). This is the
 * only extension point for authorization. `permissions/permissions.ts` defines the requests that each call makes.
 */
export interface Authorizer {
  /** The index of the log entry that installed the current rules. */
  readonly sinceIndex: number;
  /** Identifies the rules. The digest is the same in all nameservices that have these rules. */
  readonly digest: string;
  /** Whether undecided requests fall back to modes and ACLs. Otherwise they are denied. */
  readonly fallsBack: boolean;
  /** Undefined means undecided. The verdict may depend only on the request. */
  decide(request: AccessRequest): AccessPolicyVerdict | undefined;
  /** Identifies a period around this time, in ms since the epoch, in which no verdict depends on the time. */
  periodOf(timeMs: number): string;
}
