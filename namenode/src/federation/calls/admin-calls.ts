import { FailureError, orThrow } from '@rfs/base/failure';
import { ROOT_GROUP } from '@rfs/base/ids';
import { SafeModeActionProto } from '@rfs/protocol/messages';
import type { ClientMethod, RequestOf, ResponseOf } from '@rfs/protocol/service';
import { needsOneNameserviceRefusal } from '../../namespace/index.js';
import { settleAllTasks, type Task } from '../../runtime/index.js';
import { findMemberBroadcastRefusal } from '../links/index.js';
import { callAvailableNameservices } from './datanodes.js';
import {
  ANY_MOUNT_TABLE_EPOCH,
  allNameserviceNumbers,
  callEachNameservice,
  type ScatterGatherContext,
} from './scatter.js';

/** The filesystem is in safe mode while any nameservice is. SAFEMODE_GET ignores nameservices that are down. */
export function* federatedSafeMode(
  scatter: ScatterGatherContext,
  request: RequestOf<'setSafeMode'>,
): Task<ResponseOf<'setSafeMode'>> {
  const responses =
    request.action === SafeModeActionProto.SAFEMODE_GET
      ? yield* callAvailableNameservices(scatter, 'setSafeMode', request)
      : yield* callEachNameservice(
          scatter,
          allNameserviceNumbers(scatter),
          'setSafeMode',
          request,
          ANY_MOUNT_TABLE_EPOCH,
        );
  const on = responses.filter(({ result }) => result).length;
  return { result: request.action === SafeModeActionProto.SAFEMODE_ENTER ? on === responses.length : on > 0 };
}

/** Runs an idempotent command on all nameservices. */
export function* runOnAllNameservices<M extends ClientMethod>(
  scatter: ScatterGatherContext,
  method: M,
  request: RequestOf<M>,
): Task<ResponseOf<M>> {
  const [response] = yield* callEachNameservice(
    scatter,
    allNameserviceNumbers(scatter),
    method,
    request,
    ANY_MOUNT_TABLE_EPOCH,
  );
  return response as ResponseOf<M>;
}

/**
 * Forwards refreshNodes to all namenodes, because each has its own host lists and tools call only the namenodes that
 * they know. A namenode that is down reads its lists at startup.
 */
export function* federatedRefreshNodes(
  scatter: ScatterGatherContext,
  request: RequestOf<'refreshNodes'>,
): Task<ResponseOf<'refreshNodes'>> {
  const { federation } = scatter;
  const own = yield* scatter.request(federation.self, 'refreshNodes', request, ANY_MOUNT_TABLE_EPOCH);
  const others = allNameserviceNumbers(scatter).filter((each) => each !== federation.self);
  const groups = yield* settleAllTasks(others.map((each) => scatter.requestMembers(each, 'refreshNodes', request)));
  for (const [at, group] of groups.entries()) {
    orThrow(findMemberBroadcastRefusal(federation.nameOf(others[at] as number), orThrow(group)));
  }
  return own;
}

/** Serves inotify only with a single nameservice, because a transaction id is a position in one log. */
export function* inotifyIfSingleNameservice<M extends ClientMethod>(
  scatter: ScatterGatherContext,
  method: M,
  request: RequestOf<M>,
): Task<ResponseOf<M>> {
  if (allNameserviceNumbers(scatter).length === 1) return yield* scatter.request(ROOT_GROUP, method, request);
  const next = 'Use "rfs events", or /events at the HTTP port of any namenode';
  throw new FailureError(needsOneNameserviceRefusal(`inotify would show the changes of only one of them. ${next}`));
}
