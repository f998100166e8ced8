import type { DatanodeIDProto, LocatedBlockProto } from '@rfs/protocol/messages';
import type { DataConnection } from '@rfs/protocol/transfer';

/** Replicas in this same process. With them, a datanode that reads or writes files needs no connection to itself. */
export interface InProcessReplicas {
  /**
   * The verified bytes of a range of a block, in order. Each piece is valid until the next one is requested. Undefined
   * when the block is not here. If the replica turns out to be bad, the pieces end with an error, and the owner of the
   * replica reports it.
   * @param offset the position of the first byte in the block
   */
  open(block: LocatedBlockProto, offset: number, lengthBytes: number): Promise<AsyncIterable<Uint8Array> | undefined>;
  /**
   * A connection to this process's own data port that does not use the network; undefined when `node` is another
   * datanode.
   */
  dial(node: DatanodeIDProto): DataConnection | undefined;
  /** Called with the number of bytes that had to come from a datanode's port instead. */
  countRemote(bytes: number): void;
}
