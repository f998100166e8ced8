import type { Failure } from '@rfs/base/failure';
import type { CallContext, ClientMethod, RequestOf, ResponseOf } from '@rfs/protocol/service';
import type { Caller, CommandKind, CommandMessage, CommandResult } from '../namespace/index.js';
import { type Proposer, ReplyingSink } from '../runtime/index.js';
import type { Handler, StartupCheck } from './call.js';

/** What every handler needs that proposes a command. */
export interface ChangeDeps {
  readonly proposer: Proposer;
  readonly checkStartup: StartupCheck;
}

/**
 * How a call becomes one command, and the command's result a response. Everything else is the same for all such calls.
 */
export interface SimpleChange<M extends ClientMethod, K extends CommandKind, Deps> {
  readonly kind: K;
  /** Describes the change that is refused during startup safe mode, in HDFS's wording. */
  readonly what: (request: RequestOf<M>) => string;
  /** Refuses a call for reasons that need no log entry. */
  readonly check?: (request: RequestOf<M>, deps: Deps, caller: Caller, context: CallContext) => Failure | undefined;
  readonly command: (request: RequestOf<M>, deps: Deps, context: CallContext) => CommandMessage<K>;
  readonly respond: (result: CommandResult<K>) => ResponseOf<M>;
}

const NOTHING = {};
export const nothing = (): typeof NOTHING => NOTHING;
export const verdict = (result: boolean): { result: boolean } => ({ result });

/** Makes a handler that responds to a call with the result of its command, unless `check` refuses the call. */
export function handle<M extends ClientMethod, K extends CommandKind, Deps extends ChangeDeps>(
  change: SimpleChange<M, K, Deps>,
): Handler<M, Deps> {
  const { kind, command: commandOf, respond } = change;
  return (deps, request, context, caller, sink) => {
    const refusal = refusalOf(change, request, deps, caller, context);
    if (refusal !== undefined) {
      sink.fail(refusal);
      return;
    }
    const command = commandOf(request, deps, context);
    deps.proposer.propose(kind, command, caller, context, new ReplyingSink(sink, respond));
  };
}

/** Why a call is refused without a log entry. */
export function refusalOf<M extends ClientMethod, K extends CommandKind, Deps extends ChangeDeps>(
  { kind, check, what }: SimpleChange<M, K, Deps>,
  request: RequestOf<M>,
  deps: Deps,
  caller: Caller,
  context: CallContext,
): Failure | undefined {
  return check?.(request, deps, caller, context) ?? deps.checkStartup(() => what(request), { context, kind });
}
