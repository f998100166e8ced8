import type { GenerationStamp } from '@rfs/base/ids';
import type { ClientService } from '@rfs/protocol/service';
import type { TokenAuthority } from '@rfs/protocol/tokens';
import type { ActivityRecorder } from '../admin/index.js';
import type { BlockManager } from '../blocks/index.js';
import { DelegationTokenAuthority } from '../clients/index.js';
import {
  AppliedFederationView,
  BLOCK_MAP_LOADER_STEP_ROWS,
  BlockMapLoader,
  type BlockMapLoaderPacing,
  type DatanodeService,
  type LeaderOnlyDatanodeCalls,
  LogCatchUpWaiter,
  RequestedDatanodeAdminStates,
} from '../datanodes/index.js';
import type { FederationLayer } from '../federation/index.js';
import type { StateMachine } from '../namespace/index.js';
import { type ExecuteOrForwardCall, LOCAL_RECEIVING_NAMENODE_ID, readUserRateLimits } from '../routing/index.js';
import { CooperativeScheduler } from '../runtime/index.js';
import {
  createAdminLayer,
  createClientCallLayer,
  createDatanodesLayer,
  createFederationLayer,
  createLeaderServicesLayer,
  createRoutingLayer,
  createRuntimeLayer,
  type ServiceDeps,
} from './layers.js';

/** A service that runs in the background. */
interface Background {
  close(): void;
}

/** The number of blocks of an old state that are removed in one step. */
const FORGET_BLOCKS = 1000;

/**
 * Builds all services between the state and the endpoints, from the bottom up. They reach the outside world only through
 * `ServiceDeps`, so the simulator runs the same ones. Nothing runs before `start`.
 */
export class Services {
  readonly machine: StateMachine;
  readonly runtime: ReturnType<typeof createRuntimeLayer>;
  readonly clients: ReturnType<typeof createClientCallLayer>;
  readonly datanodes: DatanodeService;
  readonly blockChanges: LeaderOnlyDatanodeCalls;
  readonly adminStates: RequestedDatanodeAdminStates;
  readonly active: ReturnType<typeof createLeaderServicesLayer>;
  readonly activity: ActivityRecorder;
  readonly routing: ReturnType<typeof createRoutingLayer>;
  readonly federation: FederationLayer;
  /** ClientProtocol for the whole tree, behind the call queue. */
  readonly service: ClientService;
  /** `service` for the RPC port, whose clients may send a call to several namenodes at once. */
  readonly rpcService: ClientService;
  readonly tokens: TokenAuthority;
  /** The services that must be closed. */
  readonly background: readonly Background[];
  private readonly blocks: BlockManager;
  private readonly catchUp: LogCatchUpWaiter;
  private readonly loaderPace: BlockMapLoaderPacing;
  private readonly appliedListeners: (() => void)[] = [];
  private loader: BlockMapLoader | undefined;
  /** `StateMachine.replacementCount` when the loader began. */
  private loadedAfterReplacements = 0;

  constructor(deps: ServiceDeps) {
    const { machine, blocks, group, clock, defer, logger, config } = deps;
    const runtime = createRuntimeLayer(deps);
    const clients = createClientCallLayer(deps, runtime, () => this.service);
    this.catchUp = new LogCatchUpWaiter(group, clock, () => this.loader?.caughtUp());
    const datanodes = createDatanodesLayer(deps, runtime, clients);
    const active = createLeaderServicesLayer(deps, runtime, clients);
    const admin = createAdminLayer(deps, runtime, clients, active.lostIds, () => this.federation.admin());
    const routing = createRoutingLayer(deps, clients, (method, request, context, sink) =>
      (machine.federation === undefined ? admin.dispatcher : this.federation.gate).serve(
        method,
        request,
        context,
        sink,
      ),
    );
    for (const queue of [runtime.scheduler, runtime.scans])
      queue.onWork = (user, ms) => routing.callQueue.charge(user, ms);
    const federation = createFederationLayer(deps, runtime, clients, admin, routing);

    // Calls pass through the federation layer only if there is a mount table, and through hedged-call detection only if
    // there is another namenode.
    const { router, callQueue, hedgedCalls, service: local } = routing;
    const route: ExecuteOrForwardCall = (method, request, context, sink) =>
      (machine.federation === undefined ? local : federation.service).call(method, request as never, context, sink);
    const routeOneCopy: ExecuteOrForwardCall = (method, request, context, sink) => {
      if (router.direct && machine.federation === undefined) local.call(method, request as never, context, sink);
      else hedgedCalls.admit(LOCAL_RECEIVING_NAMENODE_ID, method, request, context, sink, route);
    };
    const queued = (proceed: ExecuteOrForwardCall) =>
      serviceOf(local, (method, request, context, sink) => callQueue.admit(method, request, context, sink, proceed));
    const service = serviceOf(local, route);
    this.service = queued(route);
    this.rpcService = queued(routeOneCopy);
    this.tokens = new DelegationTokenAuthority(
      { machine, signer: clients.signer, service, clock, registry: federation.rootTokens },
      config.tokens,
    );
    this.adminStates = new RequestedDatanodeAdminStates(machine, blocks, deps.hosts, service);
    admin.activity.watch(() => this.adminStates.refresh());
    admin.activity.watch(() => routing.callQueue.setThrottles(readUserRateLimits(machine.tree)));
    admin.activity.watch(() => active.lostIds.check(clock.monotonicMs()));
    admin.activity.watch(() => datanodes.storageRecorder.removeDecommissioned());
    admin.activity.watch(() => clients.cacheMonitor.tick());
    // The rebuild has a queue of its own, so that it does not delay other long work for its whole duration.
    this.loaderPace = deps.loaderPace ?? {
      queue: new CooperativeScheduler(machine.misses, clock, defer, logger),
      stepRows: BLOCK_MAP_LOADER_STEP_ROWS,
    };

    this.machine = machine;
    this.blocks = blocks;
    this.runtime = runtime;
    this.clients = clients;
    this.datanodes = datanodes.service;
    this.blockChanges = datanodes.blockChanges;
    this.active = active;
    this.activity = admin.activity;
    this.routing = routing;
    this.federation = federation;
    this.background = [
      admin.activity,
      runtime.scheduler,
      runtime.scans,
      runtime.ticker,
      clients.cacheMonitor,
      clients.waits,
      clients.datanodeWaits,
      active.leaseMonitor,
      clients.accessTimes,
      active.purger,
      active.retention,
      active.trial,
      { close: () => active.reencrypter?.close() },
      this.catchUp,
      { close: group.watch(() => datanodes.storageRecorder.roleChanged()) },
      { close: () => this.loader?.close() },
      active.services,
      routing.router,
      routing.callQueue,
      federation,
    ];
  }

  /** Must be called before the replicator starts. */
  start(): void {
    this.noteFederation();
    this.federation.applied();
    this.adminStates.refresh();
    this.activity.start();
    this.active.services.applied(false);
    this.active.services.start();
    this.loadBlockMap();
    this.catchUp.start();
    this.runtime.ticker.start();
    this.active.leaseMonitor.start();
    this.active.retention.start();
    this.active.trial.start();
  }

  /** Called after log entries were applied. */
  applied(): void {
    this.noteFederation();
    this.blocks.observeStamp(this.machine.state.lastStamp as GenerationStamp);
    this.blocks.setSkippedStamps(this.machine.state.skippedStamps);
    this.active.purger.wake();
    this.active.reencrypter?.wake();
    this.active.services.applied(this.catchUp.isDone);
    this.routing.router.applied();
    if (this.machine.federation !== undefined) this.federation.applied();
    for (const listener of this.appliedListeners) listener();
  }

  /** True if the block map reflects the applied state. It learns of a state transfer only after the store has changed. */
  get canSaveBlockMap(): boolean {
    return this.loadedAfterReplacements === this.machine.replacementCount && this.blocks.savedMap.canEncode;
  }

  /** Calls `listener` each time that more of the log was applied. */
  watchApplied(listener: () => void): void {
    this.appliedListeners.push(listener);
  }

  /**
   * The namespace was replaced by a Raft snapshot (InstallSnapshot), without events for the changes. Discards everything
   * that was derived from the old state.
   */
  stateReplaced(done: () => void): void {
    this.loader?.close();
    this.runtime.scheduler.add({
      step: () => {
        if (!this.blocks.forget(FORGET_BLOCKS)) return false;
        this.loadBlockMap();
        done();
        this.applied();
        this.catchUp.again();
        return true;
      },
    });
  }

  private noteFederation(): void {
    const { machine, blocks } = this;
    if (machine.federation !== undefined && !blocks.isFederated) blocks.federate(new AppliedFederationView(machine));
  }

  private loadBlockMap(): void {
    this.loadedAfterReplacements = this.machine.replacementCount;
    this.loader = new BlockMapLoader(this.machine, this.blocks, this.loaderPace, () => {
      this.loader = undefined;
      this.runtime.ticker.wake();
    });
  }
}

/** A service that passes its calls to `call`, and has the state id of `local`. */
function serviceOf(local: ClientService, call: ExecuteOrForwardCall): ClientService {
  return {
    get stateId() {
      return local.stateId;
    },
    call,
  };
}
