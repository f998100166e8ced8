/**
 * The refusals that rfs tells apart although they have the same Java class. Hadoop's clients decide by the class whether
 * they retry, so it cannot say more. A subcode travels beside it, in a field that they ignore.
 */
const SUBCODES = [
  /** The nameservice does not own the path, or a procedure has frozen it. */
  'NOT_HERE',
  /** Entries have changed their nameservice while the parts of an answer were read. */
  'OWNERS_CHANGED',
  /** The nameservice was restored, and has forgotten a decision of its federation. */
  'OUTDATED_NAMESERVICE',
  /** No leader of a nameservice has answered. */
  'UNREACHABLE_NAMESERVICE',
  /** A copy between two nameservices must begin again. */
  'COPY_LOST',
  /** The operation cannot be done across nameservices. */
  'NEEDS_ONE_NAMESERVICE',
  /** The refusal of FSNamesystem.newSafemodeException, to which the name of the host is still to be added. */
  'SAFE_MODE',
  /** A caller that has logged in with a delegation token may not get or renew one. */
  'TOKEN_LOGIN',
  /** A follower with a slow link to the leader has redirected the client. It serves the client's next attempt. */
  'SLOW_FOLLOWER',
  /** The machine is reachable, but no process listens on the port. */
  'CONNECTION_REFUSED',
  /** The connection failed before the request was sent. */
  'NOT_SENT',
  /** The header of a replica's meta file cannot be parsed. */
  'CORRUPT_META_FILE',
] as const;

export type Subcode = (typeof SUBCODES)[number];

/** The subcode that another server has sent; undefined for none, and for one of a newer release. */
export function parseSubcode(sent: unknown): Subcode | undefined {
  return SUBCODES.find((subcode) => subcode === sent);
}

/** True when a refusal has this subcode, whether it was made here or has come over the network. */
export function hasSubcode(refusal: { readonly subcode?: string | undefined }, subcode: Subcode): boolean {
  return refusal.subcode === subcode;
}
