import { pause } from '@rfs/base/env';
import { backoffDelayMs } from '@rfs/base/failure';
import { refusalError } from '@rfs/protocol/exceptions';
import type { DataConnection } from '@rfs/protocol/transfer';
import { type Block, formatBlock } from '../store/index.js';
import type { DataTransferDeps } from './service.js';

const RETRY_BACKOFF = { firstMs: 50, maxMs: 1000 };
/** A datanode counts as cut off if it gets no response for this long after a namenode has responded to somebody else. */
export const CUT_OFF_MS = 10_000;

/**
 * Throws unless a namenode confirms that the user is writing the block. While none responds, it waits for as long as the
 * client does, but begins no attempt after `limitMs`.
 * @param block with the generation stamp that the replica gets
 */
export async function requireCurrentWriter(
  { main, clock }: DataTransferDeps,
  client: DataConnection,
  block: Block,
  user: string,
  limitMs = Number.POSITIVE_INFINITY,
): Promise<void> {
  const untilMs = clock.monotonicMs() + limitMs;
  for (let failures = 1; ; failures++) {
    const isWriter = await main.call('isWriter', block, user);
    if (isWriter === true) return;
    if (isWriter === false)
      throw refusalError(
        'IOException',
        `${user} is no longer writing ${formatBlock(block)}: its file was closed, recovered or deleted`,
      );
    await pause(clock, backoffDelayMs(RETRY_BACKOFF, failures));
    if (client.isLost || clock.monotonicMs() >= untilMs)
      throw refusalError('IOException', `No namenode has confirmed that ${user} is writing ${formatBlock(block)}`);
  }
}

/**
 * For a new replica whose token a namenode has just issued. Throws if this datanode has got no response to its latest check,
 * and gets no confirmation now. A client avoids a datanode for its next blocks only if that fails in a setup.
 */
export async function refuseIfCutOff(
  service: DataTransferDeps,
  client: DataConnection,
  block: Block,
  user: string,
): Promise<void> {
  if (service.isWriterCheckFailing()) await requireCurrentWriter(service, client, block, user, CUT_OFF_MS);
}
