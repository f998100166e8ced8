import { type BlockId, type GenerationStamp, idToText, isId } from '@rfs/base/ids';

/** A block with the fields that identify it on the wire (ExtendedBlockProto). */
export interface Block {
  readonly poolId: string;
  readonly blockId: BlockId;
  readonly generationStamp: GenerationStamp;
  readonly lengthBytes: number;
}

/** The text of a block as HDFS prints it, for messages that people and tests read. An id that is out of range is `?`. */
export function formatBlock(block: Block): string {
  return `${block.poolId}:blk_${isId(block.blockId) ? idToText(block.blockId) : '?'}_${block.generationStamp}`;
}
