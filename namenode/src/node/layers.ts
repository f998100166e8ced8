import type { Clock, Random } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import { unlessDamaged } from '@rfs/base/store';
import type { ClusterSecret } from '@rfs/protocol/rpc';
import type { ClientService } from '@rfs/protocol/service';
import {
  ActiveServices,
  LeaseMonitor,
  LostIds,
  Purger,
  Reencrypter,
  RetentionMonitor,
  TrialMonitor,
} from '../active/index.js';
import { Activity, BalancerBlocks, type FederationAdmin, type MetaFiles } from '../admin/index.js';
import type { BlockManager } from '../blocks/index.js';
import {
  AccessTimes,
  type AuditLog,
  BlockIdForecast,
  type BlockTokenSettings,
  BlockTokens,
  bindCalls,
  CacheMonitor,
  type Callers,
  clientCalls,
  DatanodeWaits,
  Dispatcher,
  EdekCache,
  EventPages,
  type KeyProvider,
  LeaseManager,
  LeaseTable,
  ListingCache,
  OpenFileLimit,
  ReplicaWaits,
  type SendAccessTimes,
  SnapshotDiffs,
  startupCheck,
  TokenSigner,
} from '../clients/index.js';
import type { Defer, Group } from '../consensus/replicator/index.js';
import {
  BlockChanges,
  BlockTicker,
  DatanodeService,
  type HostManager,
  type Leadership,
  type LoaderPace,
  StorageRecorder,
} from '../datanodes/index.js';
import type { StateReader } from '../federation/index.js';
import { type ControlDeps, FederationLayer, type FederationLinks, type Refresh } from '../federation/index.js';
import type { Limits, StateMachine } from '../namespace/index.js';
import { KnownStorages } from '../namespace/index.js';
import {
  adminCalls,
  FairCallQueue,
  ForwardedCalls,
  HedgedCalls,
  type LeaderForwarder,
  RoutedService,
  Router,
  type RouterDeps,
} from '../routing/index.js';
import { CooperativeScheduler, Proposer, type ReplicatedLog, ScanScheduler } from '../runtime/index.js';
import type { ServiceConfig } from './config.js';

/** The dependencies that the services of a namenode are built on. */
export interface ServiceDeps {
  readonly machine: StateMachine;
  readonly blocks: BlockManager;
  /** Lets the simulator slow down the rebuild of the block map. */
  readonly loaderPace?: LoaderPace;
  readonly group: Group;
  readonly log: ReplicatedLog;
  /** The log for messages to operators. */
  readonly logger: Logger;
  readonly clock: Clock;
  /** For the ids of S3 keys and of the federation's procedures. */
  readonly random: Random;
  readonly defer: Defer;
  readonly config: ServiceConfig;
  /** The limits that this node puts into the log when it becomes the leader. */
  readonly limits: Limits;
  /** The host in this namenode's RPC address, for messages. */
  readonly hostName: string;
  readonly callers: Callers;
  /** The secret from which token keys are derived. */
  readonly secret: ClusterSecret;
  /** The short name of a Kerberos principal. */
  readonly shortName: (principal: string) => string;
  readonly hosts: HostManager;
  /** Undefined if there is no audit log. */
  readonly audit?: AuditLog | undefined;
  /** Undefined without a KMS. Files then cannot be created in encryption zones. */
  readonly keyProvider?: KeyProvider | undefined;
  /** Undefined if block tokens are disabled. */
  readonly blockTokens?: BlockTokenSettings | undefined;
  readonly metaFiles: MetaFiles;
  /** Implements `dfsadmin -saveNamespace`. */
  readonly saveNamespace: (done: (error: Error | null) => void) => void;
  /** Reads the store for a backup. */
  readonly openReader: () => StateReader;
  readonly forwarder: LeaderForwarder;
  /** The id by which the members of this group know each other. */
  readonly clusterId: () => string;
  readonly links: FederationLinks;
  readonly refresh: Refresh;
  /** If undefined, there are no load reports and no federation controller. */
  readonly control?: ControlDeps | undefined;
  readonly sendAccessTimes: SendAccessTimes;
  /** The disk that holds the store. If undefined, no space is reserved. */
  readonly disk?: { readonly totalBytes: number; readonly refusal: Failure | undefined } | undefined;
  /** True if this node's disk is full, so that other members of its group should serve. */
  readonly isSteppingDown: () => boolean;
  /** While this is false, no call is served from the local state on the basis of its state id. */
  readonly isStateVerified?: (() => boolean) | undefined;
  /** Called each time this node has become the leader and the log has its limits. */
  readonly onActive?: () => void;
}

/** The dependencies that every layer uses, plus those selected by `Names`. */
type LayerDeps<Names extends keyof ServiceDeps> = Pick<ServiceDeps, 'machine' | 'blocks' | 'group' | 'clock' | Names>;
type Runtime = ReturnType<typeof runtimeLayer>;
type Clients = ReturnType<typeof clientsLayer>;
type Routing = ReturnType<typeof routingLayer>;

/** The proposer, and the queues of long work. */
export function runtimeLayer(deps: LayerDeps<'log' | 'defer' | 'logger' | 'disk'>) {
  const { machine, blocks, group, log, clock, defer, logger, disk } = deps;
  const scheduler = new CooperativeScheduler(machine.misses, clock, defer, logger);
  const ticker = new BlockTicker(blocks, scheduler, clock, group);
  return {
    scheduler,
    scans: new ScanScheduler(machine, clock, defer, logger),
    proposer: new Proposer(log, machine, clock, disk),
    ticker,
    wakeBlocks: (): void => ticker.wake(),
  };
}

/** The dependencies and the in-memory state of the handlers in `clients`. `service` is called only after startup. */
export function clientsLayer(
  deps: LayerDeps<
    | 'config'
    | 'defer'
    | 'logger'
    | 'random'
    | 'callers'
    | 'shortName'
    | 'sendAccessTimes'
    | 'blockTokens'
    | 'keyProvider'
    | 'secret'
  >,
  { proposer, scans, wakeBlocks }: Runtime,
  service: () => ClientService,
) {
  const { machine, blocks, clock, config, defer, logger, random, callers, shortName } = deps;
  const leases = new LeaseTable(config.leases);
  const waits = new ReplicaWaits(blocks, clock, config.completeWaitMs);
  const checkStartup = startupCheck(blocks, machine, clock);
  return {
    machine,
    blocks,
    clock,
    config,
    random,
    shortName,
    proposer,
    scans,
    wakeBlocks,
    blockIds: new BlockIdForecast(machine),
    knownStorages: new KnownStorages(machine.tree),
    listingCache: new ListingCache(),
    snapshotDiffs: new SnapshotDiffs(machine, scans),
    leases,
    openFileLimit: new OpenFileLimit(machine, clock, config.openFilesPerUser),
    waits,
    datanodeWaits: new DatanodeWaits(blocks, clock, config.routing.heldCallMs),
    leaseManager: new LeaseManager({ machine, blocks, proposer, leases, waits, clock }),
    accessTimes: new AccessTimes(machine, proposer, clock, deps.sendAccessTimes),
    events: new EventPages(machine, blocks),
    blockTokens: new BlockTokens(deps.blockTokens, clock),
    edeks: deps.keyProvider && new EdekCache(deps.keyProvider, config.edekCache, clock),
    signer: new TokenSigner(deps.secret, config.tokens, machine.tree),
    cacheMonitor: new CacheMonitor(
      {
        machine,
        blocks,
        clock,
        defer,
        logger,
        service,
        superuser: callers.owner,
        isLeading: () => deps.group.leading,
        random: random.fork('caching'),
      },
      config.caching,
    ),
    poolId: (): string => machine.identity?.blockPoolId ?? '',
    checkStartup,
  };
}

/** Builds the service that implements DatanodeProtocol. */
export function datanodesLayer(
  deps: LayerDeps<'hosts' | 'logger'>,
  { proposer, wakeBlocks }: Runtime,
  { blockTokens, knownStorages }: Clients,
) {
  const { machine, blocks, hosts, clock, logger } = deps;
  const storageRecorder = new StorageRecorder({ blocks, knownStorages, proposer });
  return {
    storageRecorder,
    service: new DatanodeService(
      { machine, blocks, blockTokens, hosts, storageRecorder, clock, logger, wakeBlocks },
      leadershipOf(deps),
    ),
    blockChanges: new BlockChanges({ blocks, proposer, logger, wakeBlocks }),
  };
}

/** Builds the services that run only on the leader. */
export function activeLayer(
  deps: LayerDeps<'logger' | 'config' | 'disk' | 'limits' | 'onActive'>,
  { proposer, scans, wakeBlocks }: Runtime,
  { leases, leaseManager, edeks }: Clients,
) {
  const { machine, blocks, group, clock, logger, config } = deps;
  const leaseMonitor = new LeaseMonitor(
    { machine, blocks, proposer, leases, leaseManager, clock },
    config.leaseRecheckMs,
  );
  const purger = new Purger(machine, blocks.safeMode, proposer, clock, config.purgeEntries);
  const reencrypter = edeks && new Reencrypter({ machine, proposer, edeks, clock, logger }, config.reencryptionEntries);
  const { blockSizeBytes } = config;
  const retention = new RetentionMonitor(
    {
      machine,
      blocks,
      proposer,
      scans,
      clock,
      logger,
      blockSizeBytes,
      diskBytes: () => deps.disk?.totalBytes ?? Number.POSITIVE_INFINITY,
    },
    config.retention,
  );
  const trial = new TrialMonitor({ machine, blocks, proposer, clock });
  const lostIds = new LostIds(machine, blocks, proposer, logger);
  const services = new ActiveServices(
    { group, machine, blocks, proposer, leaseMonitor, purger, edeks, reencrypter, clock, wakeBlocks, logger },
    deps.limits,
    () => deps.onActive?.(),
  );
  return { leaseMonitor, purger, retention, trial, reencrypter, lostIds, services };
}

/** The activity recorder, and the dispatcher with the handlers of all calls. */
export function adminLayer(
  deps: LayerDeps<'config' | 'callers' | 'audit' | 'hosts' | 'metaFiles' | 'saveNamespace' | 'hostName'>,
  { proposer, scheduler, wakeBlocks }: Runtime,
  clients: Clients,
  lostIds: LostIds,
  federationAdmin: () => FederationAdmin | Failure,
) {
  const { machine, blocks, group, clock, config, callers, audit, hosts, metaFiles, saveNamespace, hostName } = deps;
  const activity = new Activity({
    clock,
    stats: (nowMs) => blocks.stats(nowMs),
    fileCount: () => unlessDamaged(() => machine.tree.root())?.fileCount ?? 0,
    leading: () => group.leading,
  });
  const admin = {
    machine,
    blocks,
    clock,
    config,
    hosts,
    metaFiles,
    saveNamespace,
    proposer,
    scheduler,
    wakeBlocks,
    lostIds,
    knownStorages: clients.knownStorages,
    federationAdmin,
  };
  const dispatcher = new Dispatcher(
    { machine, blocks, callers, audit, hostName, topCalls: activity.calls },
    { ...bindCalls(clients, clientCalls), ...bindCalls(admin, adminCalls) },
  );
  return { activity, dispatcher };
}

/** ClientProtocol for this nameservice. `serve` responds from this node's own state. */
export function routingLayer(
  deps: LayerDeps<
    | 'forwarder'
    | 'config'
    | 'defer'
    | 'logger'
    | 'callers'
    | 'isSteppingDown'
    | 'isStateVerified'
    | 'random'
    | 'clusterId'
  >,
  { accessTimes }: Clients,
  unmetered: RouterDeps['serve'],
) {
  const { machine, blocks, group, forwarder, clock, config, defer, logger, callers } = deps;
  const isSuperuser = (user: string): boolean => callers.cached(user)?.superuserByRight === true;
  const callQueue = new FairCallQueue({ clock, defer, logger, isSuperuser }, config.callQueue);
  machine.onApplying = (user) => callQueue.applying(user);
  const serve = callQueue.metered(unmetered);
  const queueForwarded: RouterDeps['serve'] = (method, request, context, sink) =>
    callQueue.admit(method, request, context, sink, router.admitForwarded);
  const notReady = (): boolean => blocks.safeMode.startup || deps.isSteppingDown();
  const state = {
    get appliedIndex(): number {
      return deps.isStateVerified?.() === false ? -1 : machine.appliedIndex;
    },
  };
  const router = new Router({ group, forwarder, clock, state, serve, notReady, limits: config.routing });
  const hedgedCalls = new HedgedCalls(deps.random.fork('hedged calls'));
  return {
    router,
    callQueue,
    hedgedCalls,
    forwarded: new ForwardedCalls(group, queueForwarded, hedgedCalls, accessTimes, deps.clusterId),
    service: new RoutedService(router, { serve, state }),
  };
}

/** Builds this namenode's federation services. */
export function federationLayer(
  deps: LayerDeps<
    'random' | 'logger' | 'config' | 'callers' | 'audit' | 'clusterId' | 'links' | 'refresh' | 'control' | 'openReader'
  >,
  { proposer, scheduler, scans }: Runtime,
  { checkStartup }: Clients,
  { activity, dispatcher }: ReturnType<typeof adminLayer>,
  { forwarded, service }: Routing,
): FederationLayer {
  const { machine, blocks, group, clock, random, logger, config, callers, audit, clusterId, links, refresh, control } =
    deps;
  return new FederationLayer({
    machine,
    blocks,
    group,
    clock,
    random,
    logger,
    callers,
    audit,
    clusterId,
    links,
    refresh,
    control,
    proposer,
    scans,
    checkStartup,
    dispatcher,
    forwarded,
    openReader: deps.openReader,
    config: config.federation,
    limits: config.routing,
    listings: config,
    balancerBlocks: new BalancerBlocks({ machine, blocks, scheduler, clock, checkStartup }),
    topCalls: activity.calls,
    callCount: () => activity.calls.total,
    local: service,
  });
}

/**
 * The leadership that is reported to datanodes. It requires the leader lease: otherwise datanodes would obey a leader
 * without a quorum until the next leader's heartbeat.
 */
function leadershipOf({ group, machine }: Pick<ServiceDeps, 'group' | 'machine'>): Leadership {
  return {
    get self() {
      return group.self;
    },
    get leading() {
      return group.leased();
    },
    get claimsActive() {
      return group.leading;
    },
    get appliedIndex() {
      return machine.appliedIndex;
    },
    get incarnationId() {
      return group.incarnation?.id;
    },
    get namenodes() {
      // A single namenode may not know the address that others use for it.
      return group.members.length < 2
        ? []
        : group.members.filter(({ role }) => role === 'namenode').map(({ rpc }) => rpc);
    },
  };
}
