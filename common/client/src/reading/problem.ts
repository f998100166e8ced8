/**
 * The reason why a replica could not be read: wrong bytes, a refusal by the datanode, a refusal of the block
 * token, or a broken connection.
 */
export class ReplicaReadError extends Error {
  override readonly name = 'ReplicaReadError';
  readonly kind: 'checksum' | 'refused' | 'token' | 'lost';

  constructor(kind: ReplicaReadError['kind'], message: string) {
    super(message);
    this.kind = kind;
  }
}
