/**
 * Subcodes distinguish refusals that have the same Java class. Hadoop's clients decide by the class whether to retry,
 * so the class cannot be more specific. The subcode is sent in an additional field, which they ignore.
 */
const SUBCODES = [
  /** The nameservice does not own the path, or a procedure has frozen it. */
  'NOT_HERE',
  /** Entries moved to another nameservice while the partial results of a call were read. */
  'OWNERS_CHANGED',
  /** The nameservice was restored from a backup, and lacks a decision of its federation. */
  'OUTDATED_NAMESERVICE',
  /** No leader of a nameservice has responded. */
  'UNREACHABLE_NAMESERVICE',
  /** A copy between two nameservices must be restarted. */
  'COPY_LOST',
  /** An AccessControlException for a path that leads through a file, as in HDFS. */
  'NOT_A_DIRECTORY',
  /** The operation cannot be done across nameservices. */
  'NEEDS_ONE_NAMESERVICE',
  /** The refusal of FSNamesystem.newSafemodeException, before the host name has been added. */
  'SAFE_MODE',
  /** A caller that authenticated with a delegation token may not obtain or renew one. */
  'TOKEN_LOGIN',
  /** A follower with a slow link to the leader has redirected the client. It serves the client's next attempt. */
  'SLOW_FOLLOWER',
  /** The machine is reachable, but no process listens on the port. */
  'CONNECTION_REFUSED',
  /** The connection failed before the request was sent. */
  'NOT_SENT',
  /** The header of a replica's meta file cannot be parsed. */
  'CORRUPT_META_FILE',
  /** A replica cannot take part in a recovery, because its generation stamp is older than the block's. */
  'STALE_REPLICA',
] as const;

export type FailureSubcode = (typeof SUBCODES)[number];

/** The subcode that another server has sent; undefined for none, and for one of a newer release. */
export function parseSubcode(sent: unknown): FailureSubcode | undefined {
  return SUBCODES.find((subcode) => subcode === sent);
}

/** True when a refusal has this subcode, whether it was made here or has come over the network. */
export function hasSubcode(refusal: { readonly subcode?: string | undefined }, subcode: FailureSubcode): boolean {
  return refusal.subcode === subcode;
}
