import { ByteWriter } from '@rfs/base/bytes';
import type { Random } from '@rfs/base/env';
import {
  type ExtendedBlockProto,
  OpReadBlockProto,
  OpRequestShortCircuitAccessProto,
  ReleaseShortCircuitAccessRequestProto,
  ShortCircuitShmRequestProto,
} from '@rfs/protocol/messages';
import { Op, writeDataTransferOp } from '@rfs/protocol/transfer';
import { randomDataTransferRequest } from './data-transfer-fuzzer.js';
import type { FuzzConversation } from './fuzzer.js';
import { pick, sometimesMutate } from './mutate.js';

const MAX_REQUESTS = 5;
const NUMBERS = [0, 1, -1, 127, 128, 2 ** 31 - 1];

/** Conversations on the UNIX domain socket of a datanode. They never take the descriptors that it passes. */
export class DomainSocketFuzzer {
  private readonly block: ExtendedBlockProto;

  /** @param block a block that the datanode has */
  constructor(block: ExtendedBlockProto) {
    this.block = block;
  }

  conversation(random: Random): FuzzConversation {
    const pieces = Array.from({ length: 1 + random.below(MAX_REQUESTS) }, () =>
      sometimesMutate(random, 5, random.below(8) === 0 ? randomDataTransferRequest(random) : this.realRequest(random)),
    );
    return { pieces, frames: pieces.length };
  }

  private realRequest(random: Random): Buffer {
    const writer = new ByteWriter();
    const number = (): number => pick(random, NUMBERS);
    const other = pick(random, ['blockId', 'generationStamp', 'numBytes']);
    const header = { block: random.below(3) === 0 ? { ...this.block, [other]: number() } : this.block };
    const slotId = { shmId: { hi: number(), lo: number() }, slotIdx: number() };
    const draw = random.below(8);
    if (draw === 0)
      writeDataTransferOp(writer, Op.REQUEST_SHORT_CIRCUIT_SHM, ShortCircuitShmRequestProto, { clientName: 'fuzz' });
    else if (draw === 1)
      writeDataTransferOp(writer, Op.RELEASE_SHORT_CIRCUIT_FDS, ReleaseShortCircuitAccessRequestProto, { slotId });
    else if (draw === 2) {
      const read = { header: { baseHeader: header, clientName: 'fuzz' }, offset: number(), len: number() };
      writeDataTransferOp(writer, Op.READ_BLOCK, OpReadBlockProto, read);
    } else {
      const wantsReceipt = random.below(2) === 0;
      writeDataTransferOp(writer, Op.REQUEST_SHORT_CIRCUIT_FDS, OpRequestShortCircuitAccessProto, {
        ...{ header, maxVersion: random.below(4), supportsReceiptVerification: wantsReceipt },
        ...(draw === 3 && { slotId }),
      });
      if (wantsReceipt && random.below(4) > 0) writer.uint8(0);
    }
    return writer.copy();
  }
}
