// A writer excludes each datanode that has left its pipeline for the rest of the block (DataStreamer.failed), and one that
// has failed in the setup of a new block for ten minutes (DataStreamer.excludedNodes). If the namenode always obeyed, a
// long-lived log would run out of datanodes in a rolling restart, or in a series of pauses.
import type { Clock } from '@rfs/base/env';
import type { DatanodeInfoProto } from '@rfs/protocol/messages';
import type { RequestOf } from '@rfs/protocol/service';
import type { BlockManager } from '../../blocks/index.js';

interface Deps {
  readonly blocks: BlockManager;
  readonly clock: Clock;
}

/** A restart may take 30 s after a stop of up to 8 s. A follower waits 60 s for a call that it has forwarded. */
const RETURN_TIMEOUT_MS = 40_000;
/** The default of dfs.client.write.exclude.nodes.cache.expiry.interval.millis. */
export const EXCLUSION_EXPIRY_MS = 600_000;

/**
 * Omits the exclusions of datanodes that have returned since a namenode described them to the writer, and are still back.
 * If such a datanode fails again, the writer adds its newer description, so it is offered only once for each return.
 * @param earliestReturnMs before this monotonic time, a return of the datanode does not count
 */
function currentExclusions(
  { blocks, clock }: Deps,
  excludes: readonly DatanodeInfoProto[],
  earliestReturnMs: (uuid: string) => number,
): DatanodeInfoProto[] {
  const wallMinusMonotonicMs = clock.nowMs() - clock.monotonicMs();
  return excludes.filter(({ id, lastUpdate }) => {
    const datanode = blocks.datanodes.get(id.datanodeUuid);
    if (datanode === undefined || !lastUpdate) return true;
    const { alive, isSilent, isShuttingDown, returnedMs, uuid } = datanode;
    if (!alive || isSilent || isShuttingDown || returnedMs < earliestReturnMs(uuid)) return true;
    // Both times are rounded to milliseconds.
    return lastUpdate + 2 >= returnedMs + wallMinusMonotonicMs;
  });
}

/**
 * The exclusions that still hold for a replacement in a pipeline. A datanode that is still in the recorded pipeline has only
 * just failed, so an earlier return says nothing about it, even if it sends heartbeats.
 * @param arrivedMs when the call arrived, in monotonic ms
 */
export function currentReplacementExclusions(
  deps: Deps,
  excludes: readonly DatanodeInfoProto[],
  pipeline: readonly { readonly datanodeUuid: string }[],
  arrivedMs: number,
): DatanodeInfoProto[] {
  return currentExclusions(deps, excludes, (uuid) =>
    pipeline.some(({ datanodeUuid }) => datanodeUuid === uuid)
      ? arrivedMs - RETURN_TIMEOUT_MS
      : Number.NEGATIVE_INFINITY,
  );
}

/**
 * The exclusions that still hold for a new block. Here Hadoop's client keeps its first description of a datanode that fails
 * again. So an exclusion also stays if it must have been renewed since the return.
 */
export function currentNewBlockExclusions(deps: Deps, excludes: readonly DatanodeInfoProto[]): DatanodeInfoProto[] {
  return currentExclusions(deps, excludes, () => deps.clock.monotonicMs() - EXCLUSION_EXPIRY_MS);
}

/**
 * True if a writer that has found no replacement should wait for a datanode to return.
 * @param arrivedMs when the call arrived, in monotonic ms
 */
export function expectsReturn(
  { blocks, clock }: Deps,
  { excludes, existings }: Pick<RequestOf<'getAdditionalDatanode'>, 'excludes' | 'existings'>,
  arrivedMs: number,
): boolean {
  const isAmong = (some: readonly DatanodeInfoProto[], uuid: string) => some.some(({ id }) => id.datanodeUuid === uuid);
  const nowMs = clock.monotonicMs();
  return blocks.topology.datanodes.some(({ uuid, inService, isShuttingDown, isSilent, lastUpdateMs }) => {
    if (!inService || nowMs - Math.min(arrivedMs, lastUpdateMs) >= RETURN_TIMEOUT_MS) return false;
    // It need not have been in the pipeline: an append also requests a replica that the block has never had.
    if (isShuttingDown) return !isAmong(existings, uuid);
    if (!isSilent || !isAmong(excludes, uuid)) return false;
    // The pipeline may have dropped it early for an alternative that this writer cannot use.
    return blocks.datanodes.silent.some((each) => each.datanodeUuid === uuid && each.alternatives > existings.length);
  });
}
