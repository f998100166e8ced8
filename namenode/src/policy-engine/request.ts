/** One access request that the policies decide (RangerHdfsAccessRequest). */
export interface AccessRequest {
  readonly user: string;
  readonly groups: readonly string[];
  /** The client's IP address; empty if it is unknown. */
  readonly address: string;
  /** Ms since the epoch; NaN if it is unknown. */
  readonly timeMs: number;
  readonly path: string;
  /** The owner of the inode at the path. */
  readonly owner: string;
  readonly isFile: boolean;
  /** ACCESS_BITS; at least one. */
  readonly access: number;
}

/** The decision of a policy. */
export interface AccessPolicyVerdict {
  readonly allowed: boolean;
  /** -1 if a built-in rule decides, such as that for Ranger's super users. `policyName` then describes the rule. */
  readonly policyId: number;
  readonly policyVersion: number;
  readonly policyName: string;
  readonly isAudited: boolean;
}
