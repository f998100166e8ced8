import { FailureError, orThrow } from '@rfs/base/failure';
import { ROOT_GROUP } from '@rfs/base/ids';
import { SafeModeActionProto } from '@rfs/protocol/messages';
import type { ClientMethod, RequestOf, ResponseOf } from '@rfs/protocol/service';
import { needsOneNameservice } from '../../namespace/index.js';
import { settleAll, type Task } from '../../runtime/index.js';
import { refusalOfMembers } from '../links/index.js';
import { askAvailable } from './datanodes.js';
import { ANY_EPOCH, askEach, everyNameservice, type Scatter } from './parts.js';

/** The filesystem is in safe mode while any nameservice is. To tell that, one that is down is left out. */
export function* safeMode(parts: Scatter, request: RequestOf<'setSafeMode'>): Task<ResponseOf<'setSafeMode'>> {
  const answers =
    request.action === SafeModeActionProto.SAFEMODE_GET
      ? yield* askAvailable(parts, 'setSafeMode', request)
      : yield* askEach(parts, everyNameservice(parts), 'setSafeMode', request, ANY_EPOCH);
  const on = answers.filter(({ result }) => result).length;
  return { result: request.action === SafeModeActionProto.SAFEMODE_ENTER ? on === answers.length : on > 0 };
}

/** An order that all nameservices must carry out, and that may be repeated. */
export function* doEverywhere<M extends ClientMethod>(
  parts: Scatter,
  method: M,
  request: RequestOf<M>,
): Task<ResponseOf<M>> {
  const [answer] = yield* askEach(parts, everyNameservice(parts), method, request, ANY_EPOCH);
  return answer as ResponseOf<M>;
}

/** Each namenode has its own lists of hosts, and tools ask only those that they know. One that is down reads them at its start. */
export function* refreshNodes(parts: Scatter, request: RequestOf<'refreshNodes'>): Task<ResponseOf<'refreshNodes'>> {
  const { federation } = parts;
  const own = yield* parts.ask(federation.self, 'refreshNodes', request, ANY_EPOCH);
  const others = everyNameservice(parts).filter((each) => each !== federation.self);
  const groups = yield* settleAll(others.map((each) => parts.askMembers(each, 'refreshNodes', request)));
  for (const [at, group] of groups.entries()) {
    orThrow(refusalOfMembers(federation.nameOf(others[at] as number), orThrow(group)));
  }
  return own;
}

/** A transaction id is a position in one log. */
export function* inotify<M extends ClientMethod>(
  parts: Scatter,
  method: M,
  request: RequestOf<M>,
): Task<ResponseOf<M>> {
  if (everyNameservice(parts).length === 1) return yield* parts.ask(ROOT_GROUP, method, request);
  const next = 'Use "rfs events", or /events at the HTTP port of any namenode';
  throw new FailureError(needsOneNameservice(`inotify would show the changes of only one of them. ${next}`));
}
