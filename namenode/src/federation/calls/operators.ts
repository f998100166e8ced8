import { FailureError, orThrow } from '@rfs/base/failure';
import { ROOT_GROUP } from '@rfs/base/ids';
import { SafeModeActionProto } from '@rfs/protocol/messages';
import type { ClientMethod, RequestOf, ResponseOf } from '@rfs/protocol/service';
import { needsOneNameservice } from '../../namespace/index.js';
import { settleAll, type Task } from '../../runtime/index.js';
import { refusalOfMembers } from '../links/index.js';
import { requestAvailable } from './datanodes.js';
import { ANY_EPOCH, everyNameservice, requestEach, type Scatter } from './scatter.js';

/** The filesystem is in safe mode while any nameservice is. SAFEMODE_GET ignores nameservices that are down. */
export function* safeMode(scatter: Scatter, request: RequestOf<'setSafeMode'>): Task<ResponseOf<'setSafeMode'>> {
  const responses =
    request.action === SafeModeActionProto.SAFEMODE_GET
      ? yield* requestAvailable(scatter, 'setSafeMode', request)
      : yield* requestEach(scatter, everyNameservice(scatter), 'setSafeMode', request, ANY_EPOCH);
  const on = responses.filter(({ result }) => result).length;
  return { result: request.action === SafeModeActionProto.SAFEMODE_ENTER ? on === responses.length : on > 0 };
}

/** Runs an idempotent command on all nameservices. */
export function* doEverywhere<M extends ClientMethod>(
  scatter: Scatter,
  method: M,
  request: RequestOf<M>,
): Task<ResponseOf<M>> {
  const [response] = yield* requestEach(scatter, everyNameservice(scatter), method, request, ANY_EPOCH);
  return response as ResponseOf<M>;
}

/**
 * Forwards refreshNodes to all namenodes, because each has its own host lists and tools call only the namenodes that
 * they know. A namenode that is down reads its lists at startup.
 */
export function* refreshNodes(scatter: Scatter, request: RequestOf<'refreshNodes'>): Task<ResponseOf<'refreshNodes'>> {
  const { federation } = scatter;
  const own = yield* scatter.request(federation.self, 'refreshNodes', request, ANY_EPOCH);
  const others = everyNameservice(scatter).filter((each) => each !== federation.self);
  const groups = yield* settleAll(others.map((each) => scatter.requestMembers(each, 'refreshNodes', request)));
  for (const [at, group] of groups.entries()) {
    orThrow(refusalOfMembers(federation.nameOf(others[at] as number), orThrow(group)));
  }
  return own;
}

/** Serves inotify only with a single nameservice, because a transaction id is a position in one log. */
export function* inotify<M extends ClientMethod>(
  scatter: Scatter,
  method: M,
  request: RequestOf<M>,
): Task<ResponseOf<M>> {
  if (everyNameservice(scatter).length === 1) return yield* scatter.request(ROOT_GROUP, method, request);
  const next = 'Use "rfs events", or /events at the HTTP port of any namenode';
  throw new FailureError(needsOneNameservice(`inotify would show the changes of only one of them. ${next}`));
}
