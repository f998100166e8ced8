export { ackFlag, Ecn, flagsOf, isCongested, makeAck, statusOfFlag, UNKNOWN_SEQNO } from './ack.js';
export { checksumsLength, chunkStart } from './checksum.js';
export { CONNECT_TIMEOUT_MS, MAX_REPAIR_TASKS, Op, TRANSFER_VERSION, writeMessage, writeOp } from './ops.js';
export {
  HEARTBEAT_SEQNO,
  MAX_PACKET_BYTES,
  MAX_PACKET_HEAD_BYTES,
  Packet,
  PacketPool,
  packetPieces,
  writePacketHead,
} from './packet.js';
export { TransferReader } from './reader.js';
export { callerSpan, traceInfoOf } from './trace-info.js';
