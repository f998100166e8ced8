import { ByteWriter, type Codec } from '@rfs/base/bytes';
import { loadConfig, namenodeOptions } from '@rfs/base/config';
import { SimulatedDisk } from '@rfs/base/disk';
import type { Failure } from '@rfs/base/failure';
import type { GenerationStamp, LogIndex } from '@rfs/base/ids';
import { silentLogger } from '@rfs/base/log';
import { seededRandom, VirtualClock } from '@rfs/base/system';
import { failure, type HdfsFailure } from '@rfs/protocol/exceptions';
import { ClusterSecret, protocols } from '@rfs/protocol/rpc';
import {
  type CallContext,
  type ClientMethod,
  type ClientService,
  decodingSink,
  NO_STATE_ID,
  type ReplySink,
  type RequestOf,
  type ResponseOf,
} from '@rfs/protocol/service';
import { GroupMapping } from '@rfs/protocol/users';
import { MetaSaveDirectory } from '../admin/index.js';
import { BlockManager, DEFAULT_BLOCK_MANAGER_CONFIG } from '../blocks/index.js';
import { CallerResolver } from '../clients/caller-resolver.js';
import type { AskBlockLength, KeyProvider } from '../clients/index.js';
import type { LeaseTable } from '../clients/leases/lease-table.js';
import type { LinearizableReadSink, ProposalSink, RaftGroup, RaftMemberInfo } from '../consensus/replicator/index.js';
import { HostManager } from '../datanodes/hosts/host-manager.js';
import { EMPTY_HOST_LISTS } from '../datanodes/hosts/hosts.js';
import { InThreadBackupReader } from '../federation/backup/state-reader.js';
import type { ControllerRpcDeps, FederationLinks, Refreshed } from '../federation/index.js';
import type { ForwardedResponseProto } from '../generated/forward.js';
import {
  COMMAND_ENTRY_KIND,
  CommandKind,
  type CommittedEntry,
  CURRENT_RELEASE_LOG_VERSIONS,
  HOT_STORAGE_POLICY,
  LogCommandEncoder,
  type NamespaceLimits,
  NEWEST_LOG_VERSION,
  type ReleaseLogVersions,
  StateMachine,
} from '../namespace/index.js';
import { ForwardedCallHandler } from '../routing/forwarded-calls.js';
import type { RoutedCall } from '../routing/routed-call.js';
import type { CallRouter, ForwardCallback, LeaderForwarder } from '../routing/router.js';
import { MemoryStore, VerifiedStore } from '../store/index.js';
import { callQueueSettings } from './services/call-queue-config.js';
import { Services } from './services/services.js';

/** The response that a client gets. */
export interface TestCallResponse<Response> {
  response?: Response;
  stateId?: number | undefined;
  refusal?: Failure;
}

const PURGE = 42;
const REFUSED: HdfsFailure = failure('StandbyException', 'no leader');
const CLIENT_ID = new Uint8Array(16).fill(7);

export const TEST_SERVICE_CONFIG = {
  callQueue: callQueueSettings(loadConfig(namenodeOptions, { properties: { 'fs.defaultFS': 'hdfs://nn' } })),
  openFilesPerUser: 1e6,
  blockSizeBytes: 1 << 20,
  bytesPerChecksum: 512,
  checksumType: 'CRC32C' as const,
  writePacketBytes: 65536,
  replication: 1,
  fileBufferBytes: 4096,
  trashIntervalMinutes: 0,
  listingLimit: 100,
  batchedListingLimit: 100,
  corruptFilesLimit: 100,
  aclsEnabled: true,
  posixAclInheritance: true,
  overwriteKeepsPrivacy: true,
  symlinksEnabled: true,
  xattrsEnabled: true,
  maxXAttrs: 3,
  maxXAttrBytes: 100,
  leases: { softMs: 60_000, hardMs: 1_200_000 },
  leaseRecheckMs: 2000,
  completeWaitMs: 300,
  purgeEntries: PURGE,
  retention: { minFreeRatio: 0.1, maxInodes: 20, maxMetadataBytes: 1 << 30 },
  storagePolicies: 'on' as const,
  satisfiesStoragePolicies: true,
  defaultStoragePolicy: HOT_STORAGE_POLICY,
  typeQuotas: true,
  userEcPolicies: true,
  eventsPerCall: 1000,
  snapshots: {
    perDirectory: 100,
    inAll: 100,
    maxKeptXAttrBytes: 1000,
    diffPageEntries: 3,
    ownTrash: false,
    captureOpenFiles: false,
  },
  tokens: {
    enabled: false,
    keyIntervalMs: 4000,
    renewIntervalMs: 4000,
    maxLifetimeMs: 10_000,
    maxPerUser: 5,
  },
  caching: { enabled: true, rescanMs: 5000, entriesPerPool: 1000, poolsPerPage: 2, directivesPerPage: 2 },
  encryption: { zonesPerPage: 2, statusesPerPage: 2 },
  edekCache: { size: 4, lowWatermark: 0.3, expiryMs: 60_000 },
  reencryptionEntries: 3,
  routing: { observerWaitMs: 100, heldCallMs: 5000, slowFollowerMs: 200, maxWaiting: 100 },
  federation: { rootAddresses: undefined, rootName: 'ns1', maxRenamedEntries: 1000, pageEntries: 4 },
};

/** The place of a group in a federation. */
export interface TestNameservice {
  readonly name: string;
  readonly clock: VirtualClock;
  readonly links: FederationLinks;
  readonly control?: ControllerRpcDeps | undefined;
}

/** What a test that observes the work of namenodes supplies in place of the defaults. */
export interface TestNamenodeParts {
  readonly clock: VirtualClock;
  readonly defer: (action: () => void) => void;
  /** Returns the empty store of the namenode with this id. */
  readonly storeOf: (id: number) => MemoryStore;
  readonly maxCachedDirectories: number;
  readonly limits: NamespaceLimits;
  readonly askBlockLength: AskBlockLength;
}

const NO_LINKS: FederationLinks = {
  call: (_member, _method, _request, done) => done(failure('ConnectException', 'there is one nameservice')),
  close: () => undefined,
};

/**
 * Namenodes with all their services on one shared log. A test decides which one leads, which ones are reachable, and
 * which ones are behind. The time is virtual.
 */
export class TestNamenodeGroup {
  readonly clock: VirtualClock;
  readonly nameservice: TestNameservice | undefined;
  readonly nodes: TestGroupNamenode[] = [];
  /** The committed log. */
  readonly log: CommittedEntry[] = [];
  /** The id of the last call without its own id. */
  lastCall = 1000;
  /** Entries that are proposed but not committed. */
  proposed: { data: Uint8Array; sink: ProposalSink }[] = [];
  leader: TestGroupNamenode | undefined;
  /** The RPC port of all its namenodes. */
  port = 8020;
  /** If true, proposals are committed and applied at once by all namenodes that are not behind. */
  flows = true;
  /** dfs.permissions.enabled */
  readonly permissionsEnabled: boolean;
  readonly config: typeof TEST_SERVICE_CONFIG;
  readonly keyProvider: KeyProvider | undefined;

  /**
   * @param starting the node that is in startup safe mode because it has no datanodes
   * @param release what the namenodes run. The log begins with today's version, and they say that they know no other
   */
  constructor(
    starting = 0,
    release = CURRENT_RELEASE_LOG_VERSIONS,
    permissionsEnabled = true,
    keyProvider?: KeyProvider,
    config = TEST_SERVICE_CONFIG,
    nameservice?: TestNameservice,
    parts?: TestNamenodeParts,
  ) {
    this.clock = (nameservice ?? parts)?.clock ?? new VirtualClock();
    this.nameservice = nameservice;
    this.config = config;
    this.keyProvider = keyProvider;
    this.permissionsEnabled = permissionsEnabled;
    for (let id = 1; id <= 3; id++) this.nodes.push(new TestGroupNamenode(this, id, id === starting, release, parts));
    const first = this.node(1);
    this.elect(first);
    const header = { timeMs: this.clock.nowMs(), user: 'root', groups: [], superuser: true, callId: -1 };
    const bootstrap = new LogCommandEncoder().encode(CommandKind.BOOTSTRAP, header, {
      clusterId: 'CID-1',
      namespaceId: 7,
      blockPoolId: 'BP-1',
      creationTimeMs: 1,
      rootOwner: 'root',
      rootGroup: 'supergroup',
      rootMode: 0o777,
      version: NEWEST_LOG_VERSION,
      nameservice: nameservice?.name === config.federation.rootName ? undefined : nameservice?.name,
    });
    first.propose(bootstrap, { applied: () => undefined, refused: () => undefined });
  }

  node(id: number): TestGroupNamenode {
    return this.nodes[id - 1]!;
  }

  /** Makes `node` the leader. It has all entries, and the others know about it. */
  elect(node: TestGroupNamenode): void {
    this.loseLeader();
    this.append(new Uint8Array(0), 2);
    this.leader = node;
    node.servesFrom = this.log.length;
    node.catchUp(true);
    for (const each of this.nodes) each.hears(node);
  }

  /**
   * There is no leader any more. Proposals that are not committed are refused, although they may still be committed
   * later.
   */
  loseLeader(commitRest = false): void {
    const rest = this.proposed;
    this.proposed = [];
    this.leader = undefined;
    for (const node of this.nodes) node.hears(undefined);
    if (commitRest) for (const { data } of rest) this.append(data);
    for (const { sink } of rest) sink.refused(REFUSED);
  }

  /** Commits the proposals. All namenodes that are not behind apply them. */
  commit(): void {
    const rest = this.proposed;
    this.proposed = [];
    for (const { data, sink } of rest) this.leader!.sinks.set(this.append(data), sink);
    for (const node of this.nodes) node.catchUp();
  }

  private append(data: Uint8Array, kind: number = COMMAND_ENTRY_KIND): number {
    const index = this.log.length + 1;
    this.log.push({ index, term: 1, kind, data });
    return index;
  }
}

/** One namenode of a {@link TestNamenodeGroup}. */
export class TestGroupNamenode implements RaftGroup, LeaderForwarder {
  readonly self: number;
  readonly cluster: TestNamenodeGroup;
  readonly machine: StateMachine;
  readonly blocks: BlockManager;
  readonly service: ClientService;
  readonly router: CallRouter;
  readonly leases: LeaseTable;
  readonly forwarded: ForwardedCallHandler;
  readonly sinks = new Map<number, ProposalSink>();
  /** If true, this namenode applies nothing. */
  lags = false;
  hasLease = true;
  isWithdrawn = false;
  readonly journalWriteMs = 0;
  isMember = true;
  /** The newest version of the log's rules that its program knows; undefined while it does not respond. */
  known: number | undefined;
  /** The index of the first entry in its term. */
  servesFrom = 0;
  /** If true, all messages to and from this namenode are lost. */
  deaf = false;
  /** The files that other namenodes reported as read. */
  readonly touched: number[][] = [];
  /** What other nameservices have made it read again. */
  readonly refreshed: Refreshed[] = [];
  inFlight = 0;
  readonly loop = { batchSinceMs: 0 };
  leader: RaftMemberInfo | undefined;
  private readonly listeners = new Set<() => void>();
  private readonly readers: { index: number; sink: LinearizableReadSink }[] = [];
  private readonly underWay = new Map<ForwardCallback, number>();
  readonly services: Services;

  constructor(
    cluster: TestNamenodeGroup,
    self: number,
    starts: boolean,
    release: ReleaseLogVersions,
    parts?: TestNamenodeParts,
  ) {
    const { clock, permissionsEnabled } = cluster;
    this.known = NEWEST_LOG_VERSION;
    this.cluster = cluster;
    this.self = self;
    this.blocks = new BlockManager(
      { ...DEFAULT_BLOCK_MANAGER_CONFIG, safeModeMinDatanodes: 1, safeModeExtensionMs: 0, parityScanBytesPerSecond: 0 },
      seededRandom(self),
    );
    this.blocks.endRebuild(0 as GenerationStamp);
    if (!starts) this.blocks.setManualSafeMode(false);
    const store = new VerifiedStore(parts?.storeOf(self) ?? new MemoryStore());
    this.machine = new StateMachine(store, this.blocks.events, {
      release,
      ...(parts && { maxCachedDirectories: parts.maxCachedDirectories }),
    });
    const { machine, blocks } = this;
    const groups = new GroupMapping('root=supergroup;alice=staff', (_user, done) => done([]), clock, 1e6);
    this.services = new Services({
      secret: new ClusterSecret('the secret of a simulated cluster'),
      shortName: (principal) => principal.replace(/@EXAMPLE\.COM$/, ''),
      random: seededRandom(self),
      machine,
      blocks,
      group: this,
      log: this,
      logger: silentLogger,
      clock,
      defer: parts?.defer ?? ((action) => action()),
      config: cluster.config,
      limits: parts?.limits ?? machine.limits,
      ...(parts && { askBlockLength: parts.askBlockLength }),
      hostName: `nn${self}`,
      callers: new CallerResolver(groups, { owner: 'root', supergroup: 'supergroup', permissionsEnabled }),
      hosts: new HostManager(blocks, clock, async () => EMPTY_HOST_LISTS),
      metaFiles: new MetaSaveDirectory(new SimulatedDisk(parts && { schedule: parts.defer }), '/logs'),
      saveNamespace: (done) => store.whenDurable(done),
      openReader: () => new InThreadBackupReader(() => store.snapshot(), 256),
      keyProvider: cluster.keyProvider,
      forwarder: this,
      clusterId: () => machine.identity?.clusterId ?? '',
      links: cluster.nameservice?.links ?? NO_LINKS,
      refresh: (what, done) => {
        this.refreshed.push(what);
        done(undefined);
      },
      control: cluster.nameservice?.control,
      sendAccessTimes: (ids) => this.touchLeader(ids),
      isSteppingDown: () => false,
      isStateVerified: () => !this.isWithdrawn,
    });
    const { accessTimes, leases } = this.services.clients;
    const { router } = this.services.routing;
    this.service = this.services.calls.rpc;
    this.router = router;
    this.leases = leases;
    const notes = {
      addRemote: (ids: readonly number[]): void => {
        this.touched.push([...ids]);
        accessTimes.addRemote(ids);
      },
    };
    this.forwarded = new ForwardedCallHandler(
      this,
      this.services.calls.forwarded,
      notes,
      () => machine.identity?.clusterId ?? '',
    );
    this.services.start();
  }

  get member(): RaftMemberInfo {
    return {
      id: this.self,
      name: `nn${this.self}`,
      role: 'namenode',
      rpc: `${this.cluster.nameservice?.name ?? ''}nn${this.self}:${this.cluster.port}`,
      http: '',
    };
  }

  get members(): readonly RaftMemberInfo[] {
    return this.cluster.nodes.filter((node) => node.isMember).map((node) => node.member);
  }

  knownVersion(member: number): number | undefined {
    return this.cluster.node(member).known;
  }

  get leading(): boolean {
    return this.leader?.id === this.self && this.machine.appliedIndex >= this.servesFrom;
  }

  leased(): boolean {
    return this.leading && this.hasLease;
  }

  get current(): boolean {
    return this.leased() && this.machine.appliedIndex === this.cluster.log.length;
  }

  readIndex(sink: LinearizableReadSink): void {
    if (this.isWithdrawn || this.leader === undefined || this.cluster.leader?.self !== this.leader.id) {
      sink.refused(REFUSED);
      return;
    }
    this.readers.push({ index: this.cluster.log.length, sink });
    this.notifyReaders();
  }

  watch(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  propose(data: Uint8Array, sink: ProposalSink): void {
    if (!this.leading) {
      sink.refused(REFUSED);
      return;
    }
    this.cluster.proposed.push({ data, sink });
    if (this.cluster.flows) this.cluster.commit();
  }

  hears(leader: TestGroupNamenode | undefined): void {
    this.leader = leader?.member;
    for (const listener of [...this.listeners]) listener();
  }

  /** Applies the committed entries. */
  catchUp(anyway = false): void {
    if (this.lags && !anyway) return;
    const entries = this.cluster.log.slice(this.machine.appliedIndex);
    if (entries.length === 0) return;
    const results: unknown[] = [];
    while (results.length < entries.length) {
      const some: unknown[] = [];
      this.machine.applyBatch(entries.slice(results.length), some);
      for (const result of some) results.push(result);
    }
    this.services.applied();
    this.notifyReaders();
    for (const [i, { index }] of entries.entries()) {
      const sink = this.sinks.get(index);
      this.sinks.delete(index);
      sink?.applied(results[i], index as LogIndex);
    }
  }

  forward(leader: RaftMemberInfo, call: RoutedCall, done: ForwardCallback): void {
    const target = this.cluster.node(leader.id);
    this.inFlight++;
    const once: ForwardCallback = (response, stateId) => {
      if (!this.underWay.delete(once)) return;
      this.inFlight--;
      done(response, stateId);
    };
    this.underWay.set(once, leader.id);
    const writer = new ByteWriter(64);
    (protocols.client.methods[call.method].request as Codec<unknown>).encode(writer, call.request);
    const { stateId, groups } = call.context;
    const message = {
      ...call.context,
      groups: groups && { names: [...groups] },
      clusterId: this.machine.identity?.clusterId ?? '',
      member: this.self,
      method: call.method,
      request: writer.copy(),
      stateId: stateId < 0 ? undefined : stateId,
    };
    const responses: ReplySink<ForwardedResponseProto> = {
      reply: ({ response }, seen) => {
        if (!target.deaf) once(new Uint8Array(response), seen ?? target.machine.appliedIndex);
      },
      fail: (refusal) => {
        if (!target.deaf) once(refusal as HdfsFailure, target.machine.appliedIndex);
      },
    };
    target.forwarded.forward(message, responses);
  }

  setLeader(leader: RaftMemberInfo | undefined): void {
    for (const [done, id] of [...this.underWay]) {
      if (id !== leader?.id) done(failure('EOFException', 'another leads'), NO_STATE_ID);
    }
  }

  close(): void {
    for (const done of [...this.underWay.keys()]) done(failure('EOFException', 'closed'), NO_STATE_ID);
  }

  /** Calls a method as a client of this namenode. */
  call<M extends ClientMethod>(
    method: M,
    request: RequestOf<M>,
    context: Partial<CallContext> = {},
  ): TestCallResponse<ResponseOf<M>> {
    const reply: TestCallResponse<ResponseOf<M>> = {};
    const whole: CallContext = {
      user: 'alice',
      realUser: undefined,
      authMethod: 'SIMPLE',
      clientId: CLIENT_ID,
      callId: ++this.cluster.lastCall,
      // Like the Go client it has no retry count, so its equal calls at several namenodes are not taken for hedged ones.
      retryCount: -1,
      clientAddress: '10.0.0.9',
      callerContext: undefined,
      stateId: NO_STATE_ID,
      ...context,
    };
    this.service.call(
      method,
      request,
      whole,
      decodingSink<ResponseOf<M>>(method, {
        reply: (response, stateId) => {
          reply.response = response;
          reply.stateId = stateId ?? this.machine.appliedIndex;
        },
        fail: (refusal, stateId) => {
          reply.refusal = refusal;
          reply.stateId = stateId ?? this.machine.appliedIndex;
        },
      }),
    );
    return reply;
  }

  private touchLeader(inodeIds: number[]): void {
    if (this.leader === undefined) return;
    const clusterId = this.machine.identity?.clusterId ?? '';
    this.cluster.node(this.leader.id).forwarded.touchAccessTimes({ clusterId, member: this.self, inodeIds });
  }

  private notifyReaders(): void {
    const { appliedIndex } = this.machine;
    const ready = this.readers.filter(({ index }) => index <= appliedIndex);
    for (const reader of ready) this.readers.splice(this.readers.indexOf(reader), 1);
    for (const { sink } of ready) sink.readable(appliedIndex as LogIndex);
  }
}
