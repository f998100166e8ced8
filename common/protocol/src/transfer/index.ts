export { ackFlagsOf, makeAck, statusOfAckFlag, UNKNOWN_SEQNO } from './ack.js';
export {
  DATANODE_CONNECT_TIMEOUT_MS,
  MAX_REPAIR_TASKS,
  Op,
  TRANSFER_VERSION,
  writeDataTransferOp,
  writeDelimitedMessage,
} from './ops.js';
export {
  encodePacketBuffers,
  HEARTBEAT_SEQNO,
  MAX_PACKET_BYTES,
  MAX_PACKET_HEAD_BYTES,
  Packet,
  writePacketHead,
} from './packet.js';
export { TransferReader } from './reader.js';
export { parentSpanOfRequest, traceInfoOf } from './trace-info.js';
