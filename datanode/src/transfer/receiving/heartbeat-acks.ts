import { type Clock, PeriodicTask } from '@rfs/base/env';
import type { OpWriteBlockProto } from '@rfs/protocol/messages';
import { isFromDfsClient } from './silent-successors.js';

/** A client waits for at least 5 s, whatever its timeout. It hears nothing for at most two intervals. */
const INTERVAL_MS = 1000;

/**
 * True if this datanode is the first of a pipeline, and the client accepts an ack with HEARTBEAT_SEQNO at any time
 * (DataStreamer.ResponseProcessor). A datanode does not: it expects one ack for each packet.
 */
export function acceptsHeartbeatAcks(request: OpWriteBlockProto): boolean {
  return isFromDfsClient(request) && request.pipelineSize === request.targets.length + 1;
}

/** The block receiver of a pipeline's first datanode. */
export interface HeartbeatAckSource {
  /** True while the client may be waiting for an ack. */
  readonly owesAck: boolean;
  sendHeartbeatAck(): void;
}

/**
 * Shows a client that its first datanode is alive while acks are late. A client blames that datanode for each timeout,
 * so one with a short timeout would otherwise drop it before it can name the datanode that has failed.
 */
export class HeartbeatAcks {
  private readonly task: PeriodicTask;
  private waitedMs = 0;

  /** @param deadlineMs after this long without an ack for a packet, the client's timeout is allowed to expire */
  constructor(clock: Clock, deadlineMs: number, source: HeartbeatAckSource) {
    this.task = new PeriodicTask(clock, INTERVAL_MS, () => {
      if (!source.owesAck) return this.stop();
      // The first interval may have begun before the latest ack.
      if (this.waitedMs > 0 && this.waitedMs < deadlineMs) source.sendHeartbeatAck();
      this.waitedMs += INTERVAL_MS;
    });
  }

  packetReceived(): void {
    this.task.start();
  }

  packetAcknowledged(): void {
    this.waitedMs = 0;
  }

  /** The time until the deadline begins again, without a gap in the heartbeat acks. */
  postponeDeadline(): void {
    this.waitedMs = Math.min(this.waitedMs, INTERVAL_MS);
  }

  stop(): void {
    this.task.stop();
  }
}
