import type { AccessRequest, Verdict } from '../../policy-engine/index.js';

/**
 * Rules that are asked before modes and ACLs (INodeAttributeProvider.AccessControlEnforcer). This is the one seam of
 * authorization. `permissions/permissions.ts` says which questions a call asks.
 */
export interface Authorizer {
  /** The index of the log entry since which it gives its present answers. */
  readonly sinceIndex: number;
  /** Identifies the rules. It is the same in all nameservices that have these rules. */
  readonly digest: string;
  /** Whether modes and ACLs decide what it leaves undecided. Otherwise that is denied. */
  readonly fallsBack: boolean;
  /** Undefined means undecided. The answer may depend only on the request. */
  decide(request: AccessRequest): Verdict | undefined;
}
