import type { PipelineAckProto, Status } from '../messages/index.js';

/** The sequence number of an ack that is not for a packet but has information of its own (PipelineAck.UNKOWN_SEQNO). */
export const UNKNOWN_SEQNO = -2;

/** Explicit congestion notification (ECN) in a datanode's ack (PipelineAck.ECN). */
export const Ecn = { DISABLED: 0, SUPPORTED: 1, CONGESTED: 3 } as const;
export type Ecn = (typeof Ecn)[keyof typeof Ecn];

const STATUS_MASK = 0xf;
const ECN_SHIFT = 5;
const ECN_MASK = 3;

/**
 * The entry of one datanode in PipelineAckProto.flag: four bits for the status, one unused, two for congestion and two
 * for slowness.
 */
export function ackFlag(status: Status, ecn: Ecn = Ecn.DISABLED): number {
  return status | (ecn << ECN_SHIFT);
}

/** The status in a flag. */
export function statusOfAckFlag(flag: number): Status {
  return (flag & STATUS_MASK) as Status;
}

/** True when the flag says that its datanode is overloaded. */
export function isCongested(flag: number): boolean {
  return ((flag >>> ECN_SHIFT) & ECN_MASK) === Ecn.CONGESTED;
}

/** The flags of an ack. Older senders only send statuses. */
export function ackFlagsOf(ack: PipelineAckProto): number[] {
  return ack.flag.length > 0 ? ack.flag : ack.reply.map((status) => ackFlag(status));
}

/**
 * Creates an ack from its flags, nearest datanode first. `downstreamNanos` is how long the next datanode took to send
 * its ack; 0 if there is none.
 */
export function makeAck(seqno: number, flags: number[], downstreamNanos = 0): PipelineAckProto {
  return { seqno, reply: flags.map(statusOfAckFlag), downstreamAckTimeNanos: downstreamNanos, flag: flags };
}
