import { isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import { type CallContext, type ClientMethod, NO_STATE_ID, type ReplySink } from '@rfs/protocol/service';
import { type CallRecorders, countAndAuditCall, createPathRedactingSink, type ServeCall } from '../../clients/index.js';
import type { FederationState } from '../../namespace/index.js';
import { callTraitsOf } from '../../routing/index.js';
import { runTask } from '../../runtime/index.js';
import { FederatedCall, type FederatedCallCounters, type FederatedCallDeps } from './federated-call.js';

type FederationRouterDeps = FederatedCallDeps & CallRecorders;

/** Sends each call to the nameservices that serve it, once a mount table exists. */
export class FederationRouter {
  private readonly deps: FederationRouterDeps;

  constructor(deps: FederationRouterDeps) {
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

  /** Accepts a call. What this nameservice serves of it goes to `local`. */
  admit(method: ClientMethod, request: unknown, given: CallContext, sink: ReplySink<unknown>, local: ServeCall): void {
    const { machine } = this.deps;
    const federation = machine.federation as FederationState;
    // A state id is meaningless for another nameservice or a moved subtree. A read without a state id is linearizable.
    const context = given.stateId === NO_STATE_ID ? given : { ...given, stateId: NO_STATE_ID };
    const { target, audit } = callTraitsOf(method);
    if (target === 'ANY') {
      local(method, request, context, sink);
      return;
    }
    if (federation.self < 0) {
      sink.fail(notAdded(federation.participation.name));
      return;
    }
    const call = new FederatedCall(this.deps, local, method, request, context);
    runTask(call.respond(), (response) => {
      const client = call.isGathered
        ? countAndAuditCall(this.deps, method, audit, request as object, context, sink)
        : sink;
      // The coordinator gets real paths in place of inode paths.
      if (isFailure(response)) createPathRedactingSink(client, request, context.user).fail(response);
      else client.reply(response.response);
    });
  }
}

function notAdded(name: string) {
  return failure(
    'StandbyException',
    `The nameservice ${name} is not part of its federation yet. Run "rfs federation add"`,
  );
}
