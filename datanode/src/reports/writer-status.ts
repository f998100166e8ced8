import { type Clock, PeriodicTask } from '@rfs/base/env';
import { isFailure } from '@rfs/base/failure';
import { type RfsCheckWriterRequestProto, RfsWriterStatusProto as WriterStatus } from '@rfs/protocol/messages';
import { callAsync, protocols, type RpcCaller } from '@rfs/protocol/rpc';

/** A leader responds within milliseconds, and its replacement takes longer than this. */
const HEDGING_DELAY_MS = 250;

/**
 * Asks the namenodes in order until one knows the block. Every namenode's response is linearizable, so while a response is
 * overdue, all others are asked too, and again after each delay, because they refuse until they have a new leader.
 * @param nameservices the namenodes of each nameservice
 * @returns UNKNOWN_BLOCK only if every nameservice says so. Undefined if all namenodes of a nameservice have failed, and no
 * other one has the block
 */
export function requestWriterStatus(
  clock: Clock,
  nameservices: readonly (readonly RpcCaller[])[],
  request: RfsCheckWriterRequestProto,
): Promise<WriterStatus | undefined> {
  /** The namenodes of the nameservices that may have the block. */
  let candidates = nameservices.flatMap((peers) =>
    peers.map((caller) => ({ caller, peers, isPending: false, hasFailed: false })),
  );
  type Candidate = (typeof candidates)[number];
  return new Promise((resolve) => {
    const hedging = new PeriodicTask(clock, HEDGING_DELAY_MS, () => candidates.forEach(ask)).start();
    const end = (status: WriterStatus | undefined): void => {
      hedging.stop();
      resolve(status);
    };
    const askNext = (): void => {
      const next = candidates.find(({ hasFailed }) => !hasFailed);
      if (next !== undefined) void ask(next);
      else end(candidates.length === 0 ? WriterStatus.UNKNOWN_BLOCK : undefined);
    };
    const ask = async (candidate: Candidate): Promise<void> => {
      if (candidate.isPending) return;
      candidate.isPending = true;
      const response = await callAsync(candidate.caller, protocols.datanode, 'rfsCheckWriter', request);
      candidate.isPending = false;
      if (isFailure(response)) candidate.hasFailed = true;
      else if (response.status !== WriterStatus.UNKNOWN_BLOCK) end(response.status);
      else candidates = candidates.filter(({ peers }) => peers !== candidate.peers);
      if (hedging.isStarted) askNext();
    };
    askNext();
  });
}
