import type { ByteWriter, Codec } from '@rfs/base/bytes';

/** DataTransferProtocol.DATA_TRANSFER_VERSION. */
export const TRANSFER_VERSION = 28;

/**
 * The timeout for connecting to a datanode. The kernel sends a SYN immediately and after 1, 3 and 7 s. A host that has
 * not responded by then is down or unreachable. (Apache waits for a minute.)
 */
export const DATANODE_CONNECT_TIMEOUT_MS = 8000;

/** The maximum number of transfers, pulls and reconstructions that an rfs datanode has queued or running. */
export const MAX_REPAIR_TASKS = 8192;

/** The opcode of a request on a datanode's data port (datatransfer.Op). */
export const Op = {
  WRITE_BLOCK: 80,
  READ_BLOCK: 81,
  READ_METADATA: 82,
  REPLACE_BLOCK: 83,
  COPY_BLOCK: 84,
  BLOCK_CHECKSUM: 85,
  TRANSFER_BLOCK: 86,
  REQUEST_SHORT_CIRCUIT_FDS: 87,
  RELEASE_SHORT_CIRCUIT_FDS: 88,
  REQUEST_SHORT_CIRCUIT_SHM: 89,
  BLOCK_GROUP_CHECKSUM: 90,
  /** Only between datanodes of rfs. */
  RFS_MERKLE_NODES: 120,
  CUSTOM: 127,
} as const;
export type Op = (typeof Op)[keyof typeof Op];

/** Writes a message with its length before it. Everything on the data port except packets has this form. */
export function writeDelimitedMessage<T>(writer: ByteWriter, codec: Codec<T>, message: T): void {
  const at = writer.beginDelimited();
  codec.encode(writer, message);
  writer.endDelimited(at);
}

/** Writes a request: version, op and message. */
export function writeDataTransferOp<T>(writer: ByteWriter, op: Op, codec: Codec<T>, message: T): void {
  writer.uint16(TRANSFER_VERSION);
  writer.uint8(op);
  writeDelimitedMessage(writer, codec, message);
}
