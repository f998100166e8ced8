import type { Clock } from '@rfs/base/env';
import { Failure, isFailure } from '@rfs/base/failure';
import { failure, retriable } from '@rfs/protocol/exceptions';
import type { CallContext, ClientMethod, ReplySink, RequestOf, ResponseOf } from '@rfs/protocol/service';
import type { BlockManager } from '../blocks/index.js';
import { safeModeText } from '../namespace/index.js';
import { withRows } from '../runtime/index.js';
import { acls } from './attributes/acls.js';
import { quotas } from './attributes/quotas.js';
import { storagePolicies } from './attributes/storage-policies.js';
import { xattrs } from './attributes/xattrs.js';
import type { AuditLog } from './audit/audit-log.js';
import type { Callers } from './callers.js';
import { namespaceChanges } from './changes.js';
import { encryptionZones } from './encryption/calls.js';
import { conversion } from './erasure-coding/conversion.js';
import { erasureCoding } from './erasure-coding/policies.js';
import { inotifyCalls } from './events/calls.js';
import type { Handler, Handlers } from './handler.js';
import { reads } from './reads.js';
import { session } from './session.js';
import { snapshots } from './snapshots/calls.js';
import { symlinks } from './symlinks.js';
import { tokens } from './tokens/calls.js';
import { s3Keys } from './tokens/s3-keys.js';
import { caching } from './unsupported/caching.js';
import { blockWrites } from './writes/blocks.js';
import { reopening } from './writes/reopening.js';

/** The handlers of all subjects in this directory. */
export const clientHandlers = [
  session,
  reads,
  acls,
  symlinks,
  xattrs,
  snapshots,
  namespaceChanges,
  quotas,
  storagePolicies,
  blockWrites,
  reopening,
  inotifyCalls,
  tokens,
  s3Keys,
  encryptionZones,
  erasureCoding,
  conversion,
  // rfs does not have this feature. It is answered like an HDFS in which it is switched off.
  caching,
] as const;

export interface DispatcherDeps {
  readonly blocks: BlockManager;
  readonly callers: Callers;
  /** Counts calls by user, method and directory. */
  readonly topCalls: { record(method: string, request: object, user: string): void };
  /** Undefined when there is no audit log. */
  readonly audit: AuditLog | undefined;
  /** The host in this namenode's RPC address, for messages. */
  readonly hostName: string;
}

/** Answers a call from this node's own state: identifies the caller, and runs the handler of the method. */
export class Dispatcher<Deps extends DispatcherDeps> {
  private readonly deps: Deps;
  /** PERF: this is a Map, because an object with many names is slower to look up. */
  private readonly handlers: ReadonlyMap<string, Handlers<Deps>[ClientMethod]>;

  /** @param deps everything that one of the handlers needs */
  constructor(deps: Deps, subjects: readonly Handlers<NoInfer<Deps>>[]) {
    this.deps = deps;
    this.handlers = new Map(subjects.flatMap((handlers) => Object.entries(handlers)));
  }

  /** The methods of ClientProtocol that have a handler. */
  get methods(): ClientMethod[] {
    return [...this.handlers.keys()] as ClientMethod[];
  }

  serve<M extends ClientMethod>(
    method: M,
    request: RequestOf<M>,
    context: CallContext,
    sink: ReplySink<ResponseOf<M>>,
  ): void {
    const handler = this.handlers.get(method) as Handler<M, Deps> | undefined;
    if (handler === undefined) {
      sink.fail(failure('UnsupportedOperationException', `rfs does not offer ${method}`));
      return;
    }
    const { deps } = this;
    const client = deps.blocks.safeMode.on ? namingHost(sink, deps.hostName) : sink;
    const answers = context.isPart ? client : recorded(deps, method, request, context, client);
    const { user, groups, receivedMs } = context;
    const caller = groups === undefined ? deps.callers.cached(user, receivedMs) : deps.callers.make(user, groups);
    if (caller !== undefined) withRows(() => handler(deps, request, context, caller, answers), answers);
    else {
      deps.callers.resolve(user, (found) =>
        isFailure(found)
          ? answers.fail(found)
          : withRows(() => handler(deps, request, context, found, answers), answers),
      );
    }
  }
}

/** Counts a call. Returns the sink that writes its result to the audit log. */
export function recorded<Response>(
  { topCalls, audit }: Pick<DispatcherDeps, 'topCalls' | 'audit'>,
  method: ClientMethod,
  request: object,
  context: CallContext,
  sink: ReplySink<Response>,
): ReplySink<Response> {
  topCalls.record(method, request, context.user);
  return audit === undefined ? sink : audit.watch(method, request, context, sink);
}

/** Adds the host to refusals because of safe mode (FSNamesystem.newSafemodeException). The log cannot know it. */
function namingHost<Response>(sink: ReplySink<Response>, hostName: string): ReplySink<Response> {
  const { replyBytes } = sink;
  return {
    reply: (response, stateId) => sink.reply(response, stateId),
    ...(replyBytes === undefined ? {} : { replyBytes: replyBytes.bind(sink) }),
    fail: (refusal, stateId) => {
      const { code, message } = refusal;
      const isOfSafeMode = message.includes(safeModeText('', ''));
      sink.fail(isOfSafeMode ? new Failure(code, `${message} NamenodeHostName:${hostName}`) : refusal, stateId);
    },
  };
}

/**
 * Refuses a change while the startup safe mode is on. Clients repeat the call by themselves (RetriableException),
 * because this safe mode ends by itself. Safe mode that was turned on by command is checked when the change is applied.
 */
export function startupRefusal(blocks: BlockManager, clock: Clock, what: () => string): Failure | undefined {
  if (!blocks.safeMode.startup) return undefined;
  const text = safeModeText(what(), blocks.safeModeTip(clock.monotonicMs()));
  return retriable(failure('SafeModeException', text));
}
