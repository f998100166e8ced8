/** The sequence number of rfs's short-lived tokens, which are in no table. */
export const STATELESS_TOKEN_SEQUENCE_NUMBER = 0;
/**
 * The sequence number of the token with which a gateway acts for a key. Its real user is the access key id, so the audit
 * log names the key. It has no row of its own, and is valid as long as the key.
 */
export const S3_TOKEN_SEQUENCE_NUMBER = -1;

/** True for the two sequence numbers that no stored token may have. */
export function isReservedTokenSequenceNumber(number: number): boolean {
  return number === STATELESS_TOKEN_SEQUENCE_NUMBER || number === S3_TOKEN_SEQUENCE_NUMBER;
}

/**
 * The first free sequence number after `last`. It is a Java int, and wraps to negative values
 * (AbstractDelegationTokenSecretManager.incrementDelegationTokenSeqNum).
 */
export function nextTokenSequenceNumber(last: number, isInUse: (number: number) => boolean): number {
  let number = last;
  do number = (number + 1) | 0;
  while (isReservedTokenSequenceNumber(number) || isInUse(number));
  return number;
}
