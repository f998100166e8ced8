import { isFailure, orThrow } from '@rfs/base/failure';
import type { ClientMethod, RequestOf, ResponseOf } from '@rfs/protocol/service';
import { settleAllTasks, type Task } from '../../runtime/index.js';
import {
  ANY_MOUNT_TABLE_EPOCH,
  allNameserviceNumbers,
  callEachNameservice,
  type ScatterGatherContext,
  sumResponseField,
} from './scatter.js';

type BlockStatsMethod = 'getFsReplicatedBlockStats' | 'getFsECBlockGroupStats';

/**
 * Merges getFsStats: sums the block counts, and takes the capacity from one nameservice, because each knows all
 * datanodes.
 */
export function* federatedFsStats(
  scatter: ScatterGatherContext,
  request: RequestOf<'getFsStats'>,
): Task<ResponseOf<'getFsStats'>> {
  const responses = yield* callAvailableNameservices(scatter, 'getFsStats', request);
  const { capacity, used, remaining } = responses[0];
  return { ...added(responses), capacity, used, remaining };
}

/**
 * Sums the block statistics. Fails if any nameservice does not respond, because its missing blocks would be omitted.
 */
export function* federatedBlockStats<M extends BlockStatsMethod>(
  scatter: ScatterGatherContext,
  method: M,
  request: RequestOf<M>,
): Task<ResponseOf<M>> {
  return added(
    yield* callEachNameservice(scatter, allNameserviceNumbers(scatter), method, request, ANY_MOUNT_TABLE_EPOCH),
  );
}

/**
 * This nameservice's datanode report, with the block counts of all nameservices. Admin states need no merging, because
 * a datanode leaves service only when all nameservices agree.
 */
export function* federatedDatanodeReport(
  scatter: ScatterGatherContext,
  request: RequestOf<'getDatanodeReport'>,
): Task<ResponseOf<'getDatanodeReport'>> {
  const responses = yield* callAvailableNameservices(scatter, 'getDatanodeReport', request);
  const counts = new Map<string, number>();
  for (const { id, numBlocks = 0 } of responses.flatMap(({ di }) => di))
    counts.set(id.datanodeUuid, (counts.get(id.datanodeUuid) ?? 0) + numBlocks);
  return {
    di: responses[0].di.map((each) => ({ ...each, numBlocks: counts.get(each.id.datanodeUuid), encoded: undefined })),
  };
}

/**
 * The response of this nameservice, followed by those of the other available ones. `df` and the balancer therefore keep
 * working while a nameservice is down.
 */
export function* callAvailableNameservices<M extends ClientMethod>(
  scatter: ScatterGatherContext,
  method: M,
  request: RequestOf<M>,
): Task<[ResponseOf<M>, ...ResponseOf<M>[]]> {
  const responses = yield* settleAllTasks(
    allNameserviceNumbers(scatter).map((each) => scatter.request(each, method, request, ANY_MOUNT_TABLE_EPOCH)),
  );
  const [own] = responses.splice(Math.max(allNameserviceNumbers(scatter).indexOf(scatter.federation.self), 0), 1);
  return [orThrow(own as ResponseOf<M>), ...(responses.filter((response) => !isFailure(response)) as ResponseOf<M>[])];
}

function added<Counts extends object>(responses: readonly Counts[]): Counts {
  const fields = Object.keys(responses[0] as Counts);
  return Object.fromEntries(
    fields.map((field) => [field, sumResponseField<string>(responses as never, field)]),
  ) as Counts;
}
