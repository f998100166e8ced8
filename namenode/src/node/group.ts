import { join } from 'node:path';
import { type Config, namenodeOptions as options } from '@rfs/base/config';
import type { Clock } from '@rfs/base/env';
import { StartRefused } from '@rfs/base/failure';
import type { LogIndex } from '@rfs/base/ids';
import type { Lifecycle } from '@rfs/base/lifecycle';
import type { Logger } from '@rfs/base/log';
import { firstCertificateExpiryMs } from '@rfs/base/tls';
import { type ClusterSecret, RpcClientIdentity } from '@rfs/protocol/rpc';
import {
  type IntegrityHistory,
  type IntegrityHistoryStore,
  IntegrityMonitor,
  type IntegrityMonitoredState,
} from '../consensus/integrity/index.js';
import {
  type ConflictingGroupMonitor,
  HaTransitions,
  JournalNodeStateTransfer,
  type MemberRpcContext,
  MembershipManager,
  PeerLinks,
  RaftGroupJoiner,
  RaftSnapshotClient,
} from '../consensus/peers/index.js';
import {
  checkSoleVoterJournalIntact,
  encodeRoster,
  FIRST_MEMBER_ID,
  type LogApplier,
  type MemberLogVersions,
  peerAddress,
  RaftGroupView,
  RaftReplicator,
  type ReplicationObserver,
} from '../consensus/replicator/index.js';
import { RaftSnapshotFetcher, RaftSnapshotSource, type RaftSnapshotStore } from '../consensus/state-transfer/index.js';
import type { AssignmentProto } from '../generated/load.js';
import { checkNoSecurityDowngrade, openClusterSecret } from './cluster-secret.js';
import { openConflictingGroupMonitor } from './conflicting-groups.js';
import type { NamenodeEnv } from './env.js';
import { advertisedAddressesOf, type BoundPorts, electionTimingOf, type NodeConfig } from './node-config.js';
import type { NameDirectories } from './storage/directories/name-directories.js';
import { callbackToPromise } from './storage/journal-trimmer.js';

/** A node's membership in its Raft group. */
export interface RaftMember {
  readonly nodeConfig: NodeConfig;
  readonly replicator: RaftReplicator;
  readonly group: RaftGroupView;
  readonly links: PeerLinks;
  readonly membershipManager: MembershipManager;
  readonly takeover: HaTransitions;
  readonly integrity: IntegrityMonitor;
  readonly rivals: ConflictingGroupMonitor;
  /** Empty while the id is not known yet. */
  readonly clusterId: () => string;
  /** The name of this node, if it was configured to create a cluster. */
  readonly bootstrapsAs: string | undefined;
  readonly versions: MemberLogVersions;
  readonly secret: ClusterSecret;
  /** Raft snapshots for other members; undefined without a store on this machine. */
  readonly source: RaftSnapshotSource | undefined;
  /** The progress of fetching a Raft snapshot from another member, from 0 to 1; undefined unless a fetch is running. */
  readonly fetched: () => number | undefined;
}

export interface RaftMemberDeps {
  readonly directories: NameDirectories;
  readonly history: IntegrityHistoryStore;
  readonly applier: LogApplier;
  /** Absent on a journal node. */
  readonly state?: IntegrityMonitoredState;
  /** The store; absent on a journal node, and with a remote store. */
  readonly engine?: RaftSnapshotStore;
  /**
   * Used without an engine: called when the journal restarts after `index`. Must call `done` when the applier has
   * reached that index.
   */
  readonly onReset?: (index: LogIndex, done: () => void) => void;
  readonly observer: ReplicationObserver;
  /** True if this node creates a new cluster when its directory is empty. */
  readonly bootstraps: boolean;
  /** Creates a new cluster: its id, and the first entry of its log. */
  readonly bootstrap: () => { readonly clusterId: string; readonly entry: Uint8Array };
  /** The cluster's id from the state, for groups whose log does not contain it. */
  readonly stateClusterId: () => string;
  /** See NamespaceStateRow. */
  readonly isRestorePending: () => boolean;
  readonly versions: MemberLogVersions;
}

/** How long a member may leave messages unanswered, in election timeouts; never less than STUCK_MS. */
const STUCK_TIMEOUTS = 4;
const STUCK_MS = 2000;

/** Opens the journal and the links to the other members. Nothing is sent before the replicator starts. */
export async function openRaftMember(
  config: Config,
  env: NamenodeEnv,
  nodeConfig: NodeConfig,
  base: RaftMemberDeps,
  lifecycle: Lifecycle,
): Promise<RaftMember> {
  const { clock, random, defer, log, user } = env;
  const { engine, directories, versions, history, state } = base;
  const { disk, first: directory } = directories;
  // Until the replicator starts, only the journal has the id if the store was never flushed or is damaged.
  const clusterId = (): string => group.roster.clusterId || base.stateClusterId() || replicator.storedRoster.clusterId;
  checkNoSecurityDowngrade(config, directory);
  const secret = openClusterSecret(config, directory, base.bootstraps && nodeConfig.additional === undefined);
  const callerFor = (component: string): MemberRpcContext => ({
    user,
    secret,
    identity: new RpcClientIdentity(random.fork(component)),
    clock,
  });
  const links: PeerLinks = await lifecycle.open(
    'links to members',
    () =>
      new PeerLinks(electionTimingOf(config, nodeConfig), {
        ...callerFor('peers'),
        self: () => group.self,
        address: () => {
          const own = group.members.find(({ id }) => id === group.self);
          return own && peerAddress(own);
        },
        clusterId,
        incarnationId: () => group.incarnation?.id,
        durableIndexReport: () => replicator.retention.durableIndexReport,
        log,
        stuckMs: Math.max(STUCK_MS, STUCK_TIMEOUTS * config.get(options.electionTimeoutMs)),
        lost: (id) => replicator.lost(id),
      }),
    (opened) => opened.close(),
  );
  const isJournalNode = nodeConfig.node.role === 'journal';
  let newClusterId = '';
  const transport = new RaftSnapshotClient({
    ...callerFor('snapshots'),
    addressOf: (id) => links.addressOf(id),
    knownVersion: base.versions.known,
  });
  const fetcher = engine && new RaftSnapshotFetcher({ disk, directory, engine, transport, clock, log });
  const replicator: RaftReplicator = await lifecycle.open(
    'replicator',
    () =>
      RaftReplicator.open({
        disk,
        directory: directories.journal,
        clock,
        random: random.fork('replicator'),
        defer,
        applier: base.applier,
        observer: base.observer,
        alone: base.bootstraps,
        joins: !base.bootstraps,
        isJournalNode,
        knownVersion: versions.known,
        peers: links,
        transfer: fetcher ?? new JournalNodeStateTransfer(transport, (index, done) => base.onReset?.(index, done)),
        identity: () => {
          const made = base.bootstrap();
          newClusterId = made.clusterId;
          return made.entry;
        },
        context: () =>
          encodeRoster({
            clusterId: newClusterId,
            lastId: FIRST_MEMBER_ID,
            members: [{ ...nodeConfig.node, id: FIRST_MEMBER_ID }],
          }),
        fatal: env.fatal,
        onLoss: (isDropped) =>
          log.warn(
            isDropped
              ? 'dropped the broken last write of the journal; unless a power loss has interrupted it, acknowledged changes may be lost'
              : 'the journal has lost a write; this member recovers with the help of the others',
          ),
        onJournalGrowth: (bytes, maxBytes) =>
          log.warn(
            'the journal keeps growing because a namenode still needs its entries; writes are blocked at the limit',
            {
              bytes,
              maxBytes,
            },
          ),
        hung: (hung) => {
          if (hung === undefined) log.info('the disks respond again');
          else
            log.error('a disk does not respond; writes are blocked unless another namenode can become the leader', {
              hung,
            });
        },
        limits: {
          diskLimitMs: config.get(options.diskLimitMs),
          applyCount: config.get(options.applyBatchEntries),
          applySliceMs: config.get(options.applySliceMs),
          waitingBytes: config.get(options.maximumProposalBytes),
          writeBytes: config.get(options.maximumBatchBytes),
          segmentBytes: config.get(options.segmentBytes),
          retainedBytes: config.get(options.retainedJournalBytes),
          retainedMs: config.get(options.retainedJournalMs),
          maxJournalBytes: config.get(options.maximumJournalBytes),
        },
      }),
    (opened) => callbackToPromise((done) => opened.close(() => done(null))),
  );
  checkOwnJournal(replicator, nodeConfig, directory);
  const group = new RaftGroupView(replicator);
  const canRejoin = nodeConfig.contacts.length > 0;
  if (canRejoin) checkJournalOfGroup(replicator, history.current, directories.journal);
  const fetched = (): number | undefined => fetcher?.progress;
  const onTrustChanged = (isTrusted: boolean): void => {
    state?.onTrustChanged(isTrusted);
    source?.revoke();
  };
  const integrity: IntegrityMonitor = new IntegrityMonitor({
    replicator,
    group,
    state: state && { ...state, onTrustChanged },
    history,
    broadcast: (report) => links.broadcast(report),
    fetched,
    certificateExpiryMs: () => firstCertificateExpiryMs(env.certificates),
    canRejoin,
    scrubIntervalMs: config.get(options.scrubIntervalMs),
    clock,
    log,
  });
  const source =
    engine &&
    new RaftSnapshotSource({
      disk: env.disk,
      directory: join(directory, 'copies'),
      engine,
      clock,
      random: random.fork('copies'),
      defer,
      membershipAt: (index) => replicator.membershipAt(index),
      pinAbove: (index) => replicator.retention.pinAbove(index),
      isTrusted: () => integrity.isTrusted,
      onDamage: (damage) => state?.store.report(damage),
    });
  if (source !== undefined) lifecycle.add('copies of the state', () => source.close());
  replicator.watch(() => links.follow(group.roster));
  replicator.watch(leaderLogger(replicator, log, env.roleChanged));
  const membershipManager = new MembershipManager(replicator, group, clusterId, versions, clock, log, isJournalNode);
  lifecycle.add('membership manager', () => membershipManager.close());
  const takeover = new HaTransitions(group, membershipManager, callerFor('takeover'));
  lifecycle.add('integrity monitor', () => integrity.close());
  const member = {
    integrity,
    nodeConfig,
    replicator,
    group,
    links,
    membershipManager,
    takeover,
    clusterId,
    bootstrapsAs: base.bootstraps ? nodeConfig.node.name : undefined,
    versions,
    secret,
    source,
    fetched,
  };
  const rivals = openConflictingGroupMonitor(env, member, directories, base.isRestorePending);
  lifecycle.add('rival monitor', () => rivals.close());
  integrity.start();
  return { ...member, rivals };
}

/** Throws JournalCorruption if a node with other members in its configuration must not use its journal. */
function checkJournalOfGroup(replicator: RaftReplicator, history: IntegrityHistory, directory: string): void {
  checkSoleVoterJournalIntact(replicator, directory);
  if (replicator.isSoleVoter) return;
  // A member that has crashed on an old segment, which it read for another member, would do so again.
  if (history.isDamaged || history.unexplainedCrashes > 0) Array.from(replicator.scrubJournal());
}

/**
 * Throws StartRefused if the journal belongs to another member. HDFS's standbys may begin with a copy of the active's
 * directory, but in rfs two nodes would then have one Raft id, and both could lead. A member may still get a new name
 * or a new address.
 */
function checkOwnJournal(
  { self, storedRoster }: RaftReplicator,
  { node, contacts }: NodeConfig,
  directory: string,
): void {
  const storedMembers = storedRoster.members;
  const owner = storedMembers.find(({ id }) => id === self);
  if (owner === undefined || owner.name === node.name) return;
  if (!contacts.includes(peerAddress(owner)) && !storedMembers.some(({ name }) => name === node.name)) return;
  throw new StartRefused(
    `${directory} has the journal of the member ${owner.name} (${owner.rpc}), and this node is ${node.name}. Empty its name ` +
      `directories, except for the cluster secret: it then joins the group. If it is that member, start it with --id ${owner.name}`,
  );
}

/** Logs each change of the leader, and calls `roleChanged` when this node's own role changes. */
function leaderLogger(replicator: RaftReplicator, log: Logger, roleChanged: (() => void) | undefined): () => void {
  let reportedLeader = 0;
  let led = false;
  return () => {
    const { leader, term, self, leading } = replicator;
    if (leading !== led) roleChanged?.();
    led = leading;
    if (leader === reportedLeader) return;
    reportedLeader = leader;
    log.info(leader === 0 ? 'the group has no leader' : 'the group has a leader', { leader, term, self });
  };
}

/** A leader that is shutting down waits this long for a successor, so that clients need not wait for an election. */
const TRANSFER_MS = 400;

/** Transfers leadership if another member can take it. Resolves after a short time limit in any case. */
export function transferLeadership({ group, membershipManager }: RaftMember, clock: Clock): Promise<void> {
  if (!group.leading || group.members.length < 2) return Promise.resolve();
  return new Promise((resolve) => {
    const late = clock.setTimer(TRANSFER_MS, resolve);
    membershipManager.transfer('', () => {
      late.cancel();
      resolve();
    });
  });
}

/** Called when the ports are open. Announces this node to the group if the node must join it or has a new address. */
export function startRaftGroupJoiner(
  config: Config,
  env: NamenodeEnv,
  deps: RaftMember,
  ports: BoundPorts,
  lifecycle: Lifecycle,
  spare?: AssignmentProto & { readonly removed: () => void },
): RaftGroupJoiner {
  const { replicator, group, nodeConfig, secret, versions } = deps;
  const { clock, log, user, random } = env;
  const joining = new RaftGroupJoiner({
    replicator,
    group,
    contacts: (spare ?? nodeConfig).contacts,
    node: {
      ...advertisedAddressesOf(config, ports),
      replaces: spare?.replaces,
      isReader: spare && spare.replaces === undefined,
    },
    spare,
    knownVersion: versions.known,
    user,
    secret,
    identity: new RpcClientIdentity(random.fork('joining')),
    clock,
    log,
  });
  lifecycle.add('joining', () => joining.close());
  return joining;
}
