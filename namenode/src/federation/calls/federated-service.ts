import { isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import {
  type CallContext,
  type ClientMethod,
  type ClientService,
  NO_STATE_ID,
  type ReplySink,
  type RequestOf,
  type ResponseOf,
} from '@rfs/protocol/service';
import {
  type ClientCallDispatcherDeps,
  checkRequestSize,
  countAndAuditCall,
  createPathRedactingSink,
} from '../../clients/index.js';
import type { FederationState } from '../../namespace/index.js';
import { callTraitsOf } from '../../routing/index.js';
import { runTask, type Task } from '../../runtime/index.js';
import {
  type CallResult,
  decodeCallResult,
  FederatedCall,
  type FederatedCallCounters,
  type FederatedCallDeps,
} from './federated-call.js';

type Recorders = Pick<ClientCallDispatcherDeps, 'topCalls' | 'audit'>;

/** ClientProtocol for the whole federated namespace. All endpoints use it once a mount table exists. */
export class FederatedClientService implements ClientService {
  private readonly deps: FederatedCallDeps & Recorders;

  constructor(deps: FederatedCallDeps & Recorders) {
    this.deps = deps;
  }

  get counts(): FederatedCallCounters {
    return this.deps.counts;
  }

  /** Called after log entries were applied. */
  applied(): void {
    const { machine, formerOwners } = this.deps;
    if (machine.federation !== undefined) formerOwners.observe(machine.federation.table);
  }

  get stateId(): number {
    return this.deps.local.stateId;
  }

  call<M extends ClientMethod>(
    method: M,
    request: RequestOf<M>,
    given: CallContext,
    sink: ReplySink<ResponseOf<M>>,
  ): void {
    const { machine, local } = this.deps;
    const federation = machine.federation as FederationState;
    // A state id is meaningless for another nameservice or a moved subtree. A read without a state id is linearizable.
    const context = given.stateId === NO_STATE_ID ? given : { ...given, stateId: NO_STATE_ID };
    const { target, audit } = callTraitsOf(method);
    if (target === 'ANY') {
      local.call(method, request, context, sink);
      return;
    }
    const refusal = federation.self < 0 ? notAdded(federation.participation.name) : checkRequestSize(method, request);
    if (refusal !== undefined) {
      sink.fail(refusal);
      return;
    }
    const call = new FederatedCall(this.deps, method, request, context);
    runTask(responseFor(call, method, sink), (response) => {
      const client = call.isGathered ? countAndAuditCall(this.deps, method, audit, request, context, sink) : sink;
      // The coordinator gets real paths in place of inode paths.
      if (isFailure(response)) createPathRedactingSink(client, request, context.user).fail(response);
      else if ('bytes' in response) client.replyBytes?.(response.bytes, this.stateId);
      else client.reply(response.response as ResponseOf<M>);
    });
  }
}

/** Runs the call, and returns its response in a form that the sink accepts. */
function* responseFor(call: FederatedCall, method: ClientMethod, sink: ReplySink<never>): Task<CallResult> {
  const response = yield* call.respond();
  return sink.replyBytes === undefined ? { response: decodeCallResult(response, method) } : response;
}

function notAdded(name: string) {
  return failure(
    'StandbyException',
    `The nameservice ${name} is not part of its federation yet. Run "rfs federation add"`,
  );
}
