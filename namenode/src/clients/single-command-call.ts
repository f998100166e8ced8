import type { Failure } from '@rfs/base/failure';
import type { CallContext, ClientMethod, RequestOf, ResponseOf } from '@rfs/protocol/service';
import type { Caller, CommandKind, CommandMessage, CommandResult } from '../namespace/index.js';
import { CommandReplySink, type Proposer } from '../runtime/index.js';
import type { CallHandler, StartupSafeModeCheck } from './call-declaration.js';

/** What every handler needs that proposes a command. */
export interface MutatingCallDeps {
  readonly proposer: Proposer;
  readonly checkStartup: StartupSafeModeCheck;
}

/**
 * How a call becomes one command, and the command's result a response. Everything else is the same for all such calls.
 */
export interface SingleCommandCall<M extends ClientMethod, K extends CommandKind, Deps> {
  readonly kind: K;
  /** Describes the change that is refused during startup safe mode, in HDFS's wording. */
  readonly what: (request: RequestOf<M>) => string;
  /** Refuses a call for reasons that need no log entry. */
  readonly check?: (request: RequestOf<M>, deps: Deps, caller: Caller, context: CallContext) => Failure | undefined;
  readonly command: (request: RequestOf<M>, deps: Deps, context: CallContext) => CommandMessage<K>;
  readonly respond: (result: CommandResult<K>) => ResponseOf<M>;
}

const NOTHING = {};
export const emptyResponse = (): typeof NOTHING => NOTHING;
export const booleanResponse = (result: boolean): { result: boolean } => ({ result });

/** Makes a handler that responds to a call with the result of its command, unless `check` refuses the call. */
export function createCommandHandler<M extends ClientMethod, K extends CommandKind, Deps extends MutatingCallDeps>(
  change: SingleCommandCall<M, K, Deps>,
): CallHandler<M, Deps> {
  const { kind, command: commandOf, respond } = change;
  return (deps, request, context, caller, sink) => {
    const refusal = checkBeforeProposal(change, request, deps, caller, context);
    if (refusal !== undefined) {
      sink.fail(refusal);
      return;
    }
    const command = commandOf(request, deps, context);
    deps.proposer.propose(kind, command, caller, context, new CommandReplySink(sink, respond));
  };
}

/** Why a call is refused without a log entry. */
export function checkBeforeProposal<M extends ClientMethod, K extends CommandKind, Deps extends MutatingCallDeps>(
  { kind, check, what }: SingleCommandCall<M, K, Deps>,
  request: RequestOf<M>,
  deps: Deps,
  caller: Caller,
  context: CallContext,
): Failure | undefined {
  return check?.(request, deps, caller, context) ?? deps.checkStartup(() => what(request), { context, kind });
}
