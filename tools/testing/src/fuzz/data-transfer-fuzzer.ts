import { ByteWriter } from '@rfs/base/bytes';
import type { Random } from '@rfs/base/env';
import {
  ChecksumTypeProto,
  type DatanodeInfoProto,
  type ExtendedBlockProto,
  OpBlockChecksumProto,
  OpCopyBlockProto,
  OpReadBlockProto,
  OpReplaceBlockProto,
  OpRequestShortCircuitAccessProto,
  OpRfsMerkleNodesProto,
  OpTransferBlockProto,
  OpWriteBlockProto,
  OpWriteBlockProto_BlockConstructionStage as Stage,
} from '@rfs/protocol/messages';
import { encodePacketBuffers, Op, TRANSFER_VERSION, writeDataTransferOp } from '@rfs/protocol/transfer';
import type { FuzzConversation } from './fuzzer.js';
import { concatChunks, mutateBytes } from './mutate.js';
import { writeRandomProtobufMessage } from './random-message.js';

const CHUNK_BYTES = 512;
const MAX_REQUESTS = 3;
const MAX_PACKETS = 6;
const stages = Object.values(Stage);
const ops = Object.values(Op);

/**
 * Conversations on the data port of a datanode: requests one after the other, with packets between them, also after
 * requests that take none.
 */
export class DataTransferFuzzer {
  private readonly block: ExtendedBlockProto;
  private readonly node: DatanodeInfoProto;

  /**
   * @param block a block that the datanode has
   * @param node the datanode itself; used in requests that name another datanode
   */
  constructor(block: ExtendedBlockProto, node: DatanodeInfoProto) {
    this.block = block;
    this.node = node;
  }

  conversation(random: Random): FuzzConversation {
    const pieces: Buffer[] = [];
    for (let requests = 1 + random.below(MAX_REQUESTS); requests > 0; requests--) {
      const request = random.below(5) === 0 ? randomDataTransferRequest(random) : this.realRequest(random);
      pieces.push(random.below(3) === 0 ? mutateBytes(random, request) : request);
      for (let left = random.below(MAX_PACKETS); left > 0; left--) pieces.push(packet(random));
    }
    return { pieces, frames: pieces.length };
  }

  private realRequest(random: Random): Buffer {
    const writer = new ByteWriter();
    const isOwn = random.below(3) === 0;
    const block = isOwn
      ? { ...this.block, generationStamp: this.block.generationStamp + random.below(2) }
      : { ...this.block, blockId: this.block.blockId + 1 + random.below(1e6) };
    const baseHeader = { block };
    const header = { baseHeader, clientName: random.below(4) === 0 ? '' : 'fuzz' };
    const targets = random.below(4) === 0 ? [this.node] : [];
    switch (random.below(8)) {
      case 0:
        writeDataTransferOp(writer, Op.READ_BLOCK, OpReadBlockProto, {
          ...{
            header,
            offset: random.below(100_000),
            len: random.below(3) === 0 ? random.uint32() : random.below(5000),
          },
          sendChecksums: random.below(4) !== 0,
        });
        break;
      case 1:
        writeDataTransferOp(writer, Op.BLOCK_CHECKSUM, OpBlockChecksumProto, { header: baseHeader });
        break;
      case 2:
        writeDataTransferOp(writer, Op.COPY_BLOCK, OpCopyBlockProto, { header: baseHeader });
        break;
      case 3:
        writeDataTransferOp(writer, Op.REPLACE_BLOCK, OpReplaceBlockProto, {
          ...{ header: baseHeader, delHint: this.node.id.datanodeUuid, source: this.node },
        });
        break;
      case 4:
        writeDataTransferOp(writer, Op.TRANSFER_BLOCK, OpTransferBlockProto, {
          ...{ header, targets, targetStorageTypes: targets.map(() => 1 as const), targetStorageIds: [] },
        });
        break;
      case 5:
        writeDataTransferOp(writer, Op.REQUEST_SHORT_CIRCUIT_FDS, OpRequestShortCircuitAccessProto, {
          ...{ header: baseHeader, maxVersion: random.below(3) },
        });
        break;
      case 6:
        writeDataTransferOp(writer, Op.RFS_MERKLE_NODES, OpRfsMerkleNodesProto, {
          ...{ header: baseHeader, level: random.below(7), parent: random.below(2) * random.uint32() },
        });
        break;
      default:
        writeDataTransferOp(writer, Op.WRITE_BLOCK, OpWriteBlockProto, {
          ...{ header, targets, stage: stages[random.below(stages.length)] as (typeof stages)[number] },
          ...{ pipelineSize: 1, minBytesRcvd: random.below(5000), maxBytesRcvd: random.below(5000) },
          latestGenerationStamp: block.generationStamp + random.below(3),
          requestedChecksum: {
            type: ChecksumTypeProto.CHECKSUM_CRC32C,
            bytesPerChecksum: random.below(5) === 0 ? random.uint32() : CHUNK_BYTES,
          },
          ...{ targetStorageTypes: [], targetPinnings: [], targetStorageIds: [] },
        });
    }
    return writer.copy();
  }
}

/** An operation with a message of no declared type. */
export function randomDataTransferRequest(random: Random): Buffer {
  const writer = new ByteWriter();
  writer.uint16(random.below(10) === 0 ? random.below(65_536) : TRANSFER_VERSION);
  writer.uint8(random.below(5) === 0 ? random.below(256) : (ops[random.below(ops.length)] as number));
  const at = writer.beginDelimited();
  writeRandomProtobufMessage(writer, random);
  writer.endDelimited(at);
  return writer.copy();
}

function packet(random: Random): Buffer {
  const chunks = random.below(4);
  const sums = random.bytes(chunks * 4);
  const data = random.bytes(Math.max(0, chunks * CHUNK_BYTES - random.below(100)));
  const whole = concatChunks(
    encodePacketBuffers(random.below(4) - 1, random.below(4) * CHUNK_BYTES, sums, data, random.below(5) === 0),
  );
  return random.below(2) === 0 ? mutateBytes(random, whole) : whole;
}
