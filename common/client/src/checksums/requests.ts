import { ByteWriter, MalformedBytes } from '@rfs/base/bytes';
import {
  type BlockChecksumOptionsProto,
  BlockOpResponseProto,
  type DatanodeIDProto,
  type ErasureCodingPolicyProto,
  type LocatedBlockProto,
  OpBlockChecksumProto,
  type OpBlockChecksumResponseProto,
  OpBlockGroupChecksumProto,
  Status,
  type TokenProto,
} from '@rfs/protocol/messages';
import { Op, TransferReader, writeDataTransferOp } from '@rfs/protocol/transfer';
import type { DatanodeDialer } from '../network/index.js';

/** Builds a request for the checksum of the first `numBytes` bytes of a replica. */
export function blockChecksumRequest(
  { b, blockToken }: LocatedBlockProto,
  numBytes: number,
  blockChecksumOptions: BlockChecksumOptionsProto,
): Uint8Array {
  const writer = new ByteWriter(512);
  const header = { block: { ...b, numBytes }, token: blockToken };
  writeDataTransferOp(writer, Op.BLOCK_CHECKSUM, OpBlockChecksumProto, { header, blockChecksumOptions });
  return writer.written();
}

/**
 * Builds a request for the checksum of a block group's first bytes. The datanode that receives it queries the datanodes
 * of the other internal blocks.
 */
export function blockGroupChecksumRequest(
  group: LocatedBlockProto,
  ecPolicy: ErasureCodingPolicyProto,
  requestedNumBytes: number,
  blockChecksumOptions: BlockChecksumOptionsProto,
): Uint8Array {
  const writer = new ByteWriter(4096);
  writeDataTransferOp(writer, Op.BLOCK_GROUP_CHECKSUM, OpBlockGroupChecksumProto, {
    header: { block: group.b, token: group.blockToken },
    datanodes: { datanodes: group.locs },
    blockTokens: group.blockTokens,
    ecPolicy,
    blockIndices: [...(group.blockIndices ?? [])],
    requestedNumBytes,
    blockChecksumOptions,
  });
  return writer.written();
}

/** Sends a checksum request to one datanode. Returns the response, or the reason for the failure. */
export async function requestChecksum(
  node: DatanodeIDProto,
  token: TokenProto,
  request: Uint8Array,
  timeoutMs: number,
  dialer: DatanodeDialer,
): Promise<OpBlockChecksumResponseProto | string> {
  const transfer = new TransferReader();
  let done: (outcome: OpBlockChecksumResponseProto | string) => void = () => {};
  const outcome = new Promise<OpBlockChecksumResponseProto | string>((resolve) => {
    done = resolve;
  });
  const socket = await dialer.dial(node, token, {
    bytes: (chunk, lent) => {
      try {
        transfer.push(chunk, lent);
        const response = transfer.nextMessage(BlockOpResponseProto);
        if (response === null) return true;
        const sum = response.status === Status.SUCCESS ? response.checksumResponse : undefined;
        done(sum ?? response.message ?? `status ${response.status}`);
      } catch (error) {
        if (!(error instanceof MalformedBytes)) throw error;
        done(error.message);
      }
      return true;
    },
    closed: (error) => done(error?.message ?? 'the datanode closed the connection'),
  });
  if (socket instanceof Error) return socket.message;
  socket.expect(timeoutMs);
  socket.send([request]);
  try {
    return await outcome;
  } finally {
    socket.destroy();
  }
}
