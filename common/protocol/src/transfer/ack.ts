import type { PipelineAckProto, Status } from '../messages/index.js';

/** The sequence number of an ack that is not for a packet but has information of its own (PipelineAck.UNKOWN_SEQNO). */
export const UNKNOWN_SEQNO = -2;

/**
 * The flag of a datanode has four bits for the status, one unused, two for congestion and two for slowness. rfs reports
 * neither congestion nor slowness, so its flag is its status.
 */
const STATUS_MASK = 0xf;

/** The status in a flag. */
export function statusOfAckFlag(flag: number): Status {
  return (flag & STATUS_MASK) as Status;
}

/** The flags of an ack. Older senders only send statuses. */
export function ackFlagsOf(ack: PipelineAckProto): number[] {
  return ack.flag.length > 0 ? ack.flag : ack.reply;
}

/** Creates an ack from its flags, nearest datanode first. */
export function makeAck(seqno: number, flags: number[]): PipelineAckProto {
  return { seqno, reply: flags.map(statusOfAckFlag), downstreamAckTimeNanos: 0, flag: flags };
}
