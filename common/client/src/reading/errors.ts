import { FailureError } from '@rfs/base/failure';

/**
 * The reason why a replica could not be read: wrong bytes, the datanode's response that it has no valid copy of the
 * range, another refusal by the datanode, a refusal of the block token, or a broken connection.
 */
export class ReplicaReadError extends Error {
  override readonly name = 'ReplicaReadError';
  readonly kind: 'checksum' | 'absent' | 'refused' | 'token' | 'lost';

  constructor(kind: ReplicaReadError['kind'], message: string) {
    super(message);
    this.kind = kind;
  }
}

/** A BlockMissingException for which every datanode that was tried has responded, and has no valid copy of the range. */
export class NoValidReplicaForRangeError extends FailureError {}
