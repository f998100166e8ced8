import { type Clock, PeriodicTask } from '@rfs/base/env';
import { type RfsWriterCheckProto, RfsWriterStatusProto as WriterStatus } from '@rfs/protocol/messages';
import type { WriterCheckBatcher } from './writer-check-batcher.js';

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
  nameservices: readonly (readonly WriterCheckBatcher[])[],
  check: RfsWriterCheckProto,
): Promise<WriterStatus | undefined> {
  /** The namenodes of the nameservices that may have the block. */
  let candidates = nameservices.flatMap((peers) =>
    peers.map((namenode) => ({ namenode, peers, isPending: false, hasFailed: false })),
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
      const status = await candidate.namenode.request(check);
      candidate.isPending = false;
      if (status === WriterStatus.UNDECIDED) candidate.hasFailed = true;
      else if (status !== WriterStatus.UNKNOWN_BLOCK) end(status);
      else candidates = candidates.filter(({ peers }) => peers !== candidate.peers);
      if (hedging.isStarted) askNext();
    };
    askNext();
  });
}
