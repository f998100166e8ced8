import type { Clock } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import type { OpWriteBlockProto, RfsSilentDatanodeProto } from '@rfs/protocol/messages';

/** A successor that responds within this time works, even if the namenode does not hear it. */
const OVERDUE_MS = 2000;
/** A writer may go on without a replacement, which must not leave it with one replica. */
const MIN_PIPELINE_SIZE = 3;

/** True for Hadoop's client and rfs's. Some others cannot recover a pipeline, but outlast a pause. */
export function isFromDfsClient({ header }: OpWriteBlockProto): boolean {
  return header.clientName.startsWith('DFSClient_');
}

/** The next datanode of a pipeline. */
interface Successor {
  /** Since when a response is awaited, in monotonic ms; infinite if none is. */
  readonly awaitedSinceMs: number;
  /** Has the effect of a timeout. */
  destroy(): unknown;
}

/**
 * Ends the wait for the next datanode of a pipeline before its timeout, if two observers agree: its response is overdue
 * here, and the namenode does not hear it. A datanode outside the pipeline must be able to replace it.
 */
export class SilentSuccessorMonitor {
  private readonly clock: Clock;
  private readonly log: Logger;
  private readonly watched = new Map<Successor, OpWriteBlockProto>();

  constructor(clock: Clock, log: Logger) {
    this.clock = clock;
    this.log = log;
  }

  /** Watches the first target of `request` until the returned function is called. */
  watch(request: OpWriteBlockProto, successor: Successor): () => void {
    if (request.pipelineSize >= MIN_PIPELINE_SIZE && isFromDfsClient(request)) this.watched.set(successor, request);
    return () => void this.watched.delete(successor);
  }

  /** Called with the silent datanodes of each heartbeat response. */
  drop(silent: readonly RfsSilentDatanodeProto[]): void {
    const nowMs = this.clock.monotonicMs();
    for (const [successor, { targets, pipelineSize }] of this.watched) {
      if (nowMs - successor.awaitedSinceMs < OVERDUE_MS) continue;
      const { datanodeUuid, ipAddr, xferPort } = targets[0]!.id;
      // The other datanodes of the pipeline are among the alternatives.
      if (!silent.some((each) => each.datanodeUuid === datanodeUuid && each.alternatives >= pipelineSize)) continue;
      this.log.warn('a silent datanode is dropped from a pipeline', { target: `${ipAddr}:${xferPort}` });
      successor.destroy();
    }
  }
}
