// The path of a ClientProtocol call, from an endpoint to its handler. The endpoint has already authenticated the caller.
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
import {
  adminCalls,
  type CallStageName,
  type CallStages,
  COMMON_STAGES,
  callTraitsOf,
  FEDERATION_STAGES,
  linkStages,
  NAMESERVICE_STAGES,
  needsLeader,
  RPC_STAGES,
} from '../../routing/index.js';
import type { AdminLayer, ClientLayer, RoutingLayer, ServiceDeps } from './layers.js';

interface CallPathDeps
  extends Pick<ServiceDeps, 'machine' | 'blocks' | 'callers' | 'audit' | 'hostName' | 'clock' | 'slowCalls'> {
  readonly clients: ClientLayer;
  readonly admin: AdminLayer;
  readonly routing: RoutingLayer;
  readonly federation: Pick<FederationLayer, 'router' | 'gate'>;
}

/** The main thread's stages. `routing/call-stages.ts` has their order. */
const STAGES: CallStages<CallPathDeps> = {
  ...COMMON_STAGES,
  hedgeDetection,
  sizeCheck,
  nameserviceRouting,
  memberRouting,
  resumption,
  ownershipCheck,
  errorRewriting,
  auditing,
};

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
    const link = (...names: CallStageName[]): ServeCall => linkStages(STAGES, deps, names, dispatch);
    const service = (call: ServeCall): ClientService => ({
      call,
      get stateId() {
        return deps.routing.router.stateId;
      },
    });

    this.rpc = service(link(...RPC_STAGES));
    this.queued = service(decoding(link('timing', 'fairQueueing', ...FEDERATION_STAGES)));
    this.unqueued = service(decoding(link(...FEDERATION_STAGES.filter((name) => name !== 'resumption'))));
    this.forwarded = link('timing', 'hedgeDetection', 'fairQueueing', ...NAMESERVICE_STAGES);
  }
}

/** Decodes an `EncodedResponse` for a caller in this process. */
function decoding(next: ServeCall): ServeCall {
  return (method, request, context, sink) => next(method, request, context, decodingSink(method, sink));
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

/**
 * Lets a read that has waited for a newer state run in its user's turn, and only while its client reads responses. A call
 * for the leader must not wait again, because the leadership could end meanwhile.
 */
function resumption({ routing: { callQueue } }: CallPathDeps, next: ServeCall): ServeCall {
  const resuming = callQueue.resuming(next);
  return (method, request, context, sink) =>
    (needsLeader(callTraitsOf(method).route) ? next : resuming)(method, request, context, sink);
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
