import { ByteWriter } from '@rfs/base/bytes';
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
import { ConnectionLost, Op, writeDataTransferOp } from '@rfs/protocol/transfer';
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
  const connection = await dialer.dial(node, token);
  if (connection instanceof Error) return connection.message;
  connection.idleLimitMs = timeoutMs;
  connection.send(request);
  try {
    const { status, checksumResponse, message } = await connection.nextMessage(BlockOpResponseProto);
    return (status === Status.SUCCESS ? checksumResponse : undefined) ?? message ?? `status ${status}`;
  } catch (error) {
    if (!(error instanceof ConnectionLost)) throw error;
    return error.message;
  } finally {
    connection.destroy();
  }
}
