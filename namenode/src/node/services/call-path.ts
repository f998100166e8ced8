// The path of a ClientProtocol call, from an endpoint to its handler. The endpoint has already authenticated the caller.
import { Step } from '@rfs/base/slow-operations';
import { type ClientService, decodingSink } from '@rfs/protocol/service';
import {
  bindCallHandlers,
  ClientCallDispatcher,
  checkRequestSize,
  clientCalls,
  countAndAuditCall,
  createPathRedactingSink,
  type ServeCall,
  withHostInSafeModeErrors,
} from '../../clients/index.js';
import type { FederationLayer } from '../../federation/index.js';
import { adminCalls, callTraitsOf, timeCalls } from '../../routing/index.js';
import type { AdminLayer, ClientLayer, RoutingLayer, ServiceDeps } from './layers.js';

/**
 * A stage responds to a call, or passes it to `next`, now or later. It wraps the sink to see the response. The stages are
 * linked once, so that a call allocates nothing for the chain.
 */
type CallStage = (deps: CallPathDeps, next: ServeCall) => ServeCall;

interface CallPathDeps
  extends Pick<ServiceDeps, 'machine' | 'blocks' | 'callers' | 'audit' | 'hostName' | 'clock' | 'slowCalls'> {
  readonly clients: ClientLayer;
  readonly admin: AdminLayer;
  readonly routing: RoutingLayer;
  readonly federation: Pick<FederationLayer, 'router' | 'gate'>;
}

/** The entry points of calls. */
export class CallPath {
  /** For the RPC port, whose clients may send a call to several namenodes at once. A sink may get an `EncodedResponse`. */
  readonly rpc: ClientService;
  /** For WebHDFS, the HTTP API and background jobs. */
  readonly queued: ClientService;
  /** For the few calls of this namenode that must not wait behind those of users. */
  readonly unqueued: ClientService;
  /** For the calls that another namenode has received, and has sent to this leader. A sink may get an `EncodedResponse`. */
  readonly forwarded: ServeCall;

  constructor(deps: CallPathDeps) {
    const dispatch = createDispatch(deps);
    const link = (...stages: CallStage[]): ServeCall =>
      stages.reduceRight((next, stage) => stage(deps, next), dispatch);
    const service = (call: ServeCall): ClientService => ({
      call,
      get stateId() {
        return deps.routing.router.stateId;
      },
    });

    const inNameservice = [memberRouting, costAccounting, ownershipCheck, errorRewriting, auditing];
    const inFederation = [sizeCheck, nameserviceRouting, ...inNameservice];
    this.rpc = service(link(timing, fairQueueing, hedgeDetection, ...inFederation));
    this.queued = service(link(decoding, timing, fairQueueing, ...inFederation));
    this.unqueued = service(link(decoding, ...inFederation));
    this.forwarded = link(timing, hedgeDetection, fairQueueing, ...inNameservice);
  }
}

/** Decodes an `EncodedResponse` for a caller in this process. */
function decoding(_deps: CallPathDeps, next: ServeCall): ServeCall {
  return (method, request, context, sink) => next(method, request, context, decodingSink(method, sink));
}

/** Measures where the time of a call goes, and reports a slow one. */
function timing({ clock, slowCalls }: CallPathDeps, next: ServeCall): ServeCall {
  return timeCalls(clock, slowCalls, next);
}

/** Delays a call until it is its user's turn. */
function fairQueueing({ routing: { callQueue } }: CallPathDeps, next: ServeCall): ServeCall {
  const proceed: ServeCall = (method, request, context, sink) => {
    context.timer?.enter(Step.handler);
    next(method, request, context, sink);
  };
  return (method, request, context, sink) => callQueue.admit(method, request, context, sink, proceed);
}

/** Lets only one copy of a change take effect. Skipped if no other namenode can have received a copy. */
function hedgeDetection({ machine, routing: { router, hedgedCalls } }: CallPathDeps, next: ServeCall): ServeCall {
  return (method, request, context, sink) => {
    if (router.servesDirectly(context) && machine.federation === undefined) next(method, request, context, sink);
    else hedgedCalls.admit(method, request, context, sink, next);
  };
}

/** Refuses a request with oversized fields. */
function sizeCheck(_deps: CallPathDeps, next: ServeCall): ServeCall {
  return (method, request, context, sink) => {
    const refusal = checkRequestSize(method, request as object);
    if (refusal === undefined) next(method, request, context, sink);
    else sink.fail(refusal);
  };
}

/** In a federation, sends a call to the nameservices that own its target. At another one it enters at `forwarded`. */
function nameserviceRouting({ machine, federation }: CallPathDeps, next: ServeCall): ServeCall {
  return (method, request, context, sink) => {
    if (machine.federation === undefined) next(method, request, context, sink);
    else federation.router.admit(method, request, context, sink, next);
  };
}

/** Holds a call until this member may serve it, or sends it to the leader, where it enters at `forwarded`. */
function memberRouting({ routing: { router } }: CallPathDeps, next: ServeCall): ServeCall {
  return (method, request, context, sink) => router.admit(method, request, context, sink, next);
}

/** Charges the time of the remaining stages to the user, even if the call has waited since it left the queue. */
function costAccounting({ routing: { callQueue } }: CallPathDeps, next: ServeCall): ServeCall {
  return callQueue.metered(next);
}

/** In a federation, refuses a call whose target has moved to another nameservice since it was routed. */
function ownershipCheck({ machine, federation }: CallPathDeps, next: ServeCall): ServeCall {
  return (method, request, context, sink) => {
    if (machine.federation === undefined) next(method, request, context, sink);
    else federation.gate.admit(method, request, context, sink, next);
  };
}

/** Removes from error messages the paths that the user may not see, and names this host in those about safe mode. */
function errorRewriting({ blocks, hostName }: CallPathDeps, next: ServeCall): ServeCall {
  return (method, request, context, sink) => {
    const named = blocks.safeMode.on ? withHostInSafeModeErrors(sink, hostName) : sink;
    next(method, request, context, createPathRedactingSink(named, request, context.user));
  };
}

/** Counts a call, and writes its result to the audit log. `nameserviceRouting` does this for a call that it has split. */
function auditing({ admin, audit }: CallPathDeps, next: ServeCall): ServeCall {
  const recorders = { topCalls: admin.activity.calls, audit };
  return (method, request, context, sink) => {
    const rule = callTraitsOf(method).audit;
    const audited = context.isPart
      ? sink
      : countAndAuditCall(recorders, method, rule, request as object, context, sink);
    next(method, request, context, audited);
  };
}

/**
 * The end of every path: looks up the caller's groups, attaches the access policies, and runs the handler that `clientCalls`
 * or `adminCalls` declares. The handler of a change proposes a command, and responds when that has been applied.
 */
function createDispatch({ machine, callers, clients, admin }: CallPathDeps): ServeCall {
  const handlers = { ...bindCallHandlers(clients, clientCalls), ...bindCallHandlers(admin, adminCalls) };
  const dispatcher = new ClientCallDispatcher({ machine, callers }, handlers);
  return (method, request, context, sink) => dispatcher.serve(method, request, context, sink);
}
