import { type Config, namenodeOptions as options, replicatorOptions } from '@rfs/base/config';
import type { Clock } from '@rfs/base/env';
import { StartRefused } from '@rfs/base/failure';
import type { Lifecycle } from '@rfs/base/lifecycle';
import type { Logger } from '@rfs/base/log';
import { firstCertificateExpiryMs } from '@rfs/base/tls';
import { type ClusterSecret, RpcClientIdentity } from '@rfs/protocol/rpc';
import type { IntegrityHistoryStore } from '../../consensus/integrity/index.js';
import {
  type ConflictingGroupMonitor,
  createActiveLeaderProbe,
  createCommittedEntryFetcher,
  HaTransitions,
  type MemberRpcContext,
  PeerLinks,
  RaftGroupJoiner,
  RaftSnapshotClient,
} from '../../consensus/peers/index.js';
import type { PeerId } from '../../consensus/raft/index.js';
import {
  checkSoleVoterJournalIntact,
  encodeRoster,
  FIRST_MEMBER_ID,
  type MemberLogVersions,
  peerAddress,
  type RaftReplicator,
  type ReplicationObserver,
} from '../../consensus/replicator/index.js';
import type { NamenodeEnv } from '../../environment/index.js';
import { advertisedAddressesOf, type BoundPorts, electionTimingOf, type NodeConfig } from '../../environment/index.js';
import type { AssignmentProto } from '../../generated/load.js';
import type { NameDirectories } from '../../storage/index.js';
import { checkClusterSecret, checkNoSecurityDowngrade, openClusterSecret } from '../../storage/index.js';
import { openConflictingGroupMonitor } from './conflicting-groups.js';
import { type AssembledMember, assembleMember, type MemberDeps, type MemberState } from './member.js';

/** A node's membership in its Raft group. */
export interface RaftMember extends AssembledMember {
  readonly nodeConfig: NodeConfig;
  readonly links: PeerLinks;
  readonly takeover: HaTransitions;
  readonly rivals: ConflictingGroupMonitor;
  /** The name of this node, if it was configured to create a cluster. */
  readonly bootstrapsAs: string | undefined;
  readonly versions: MemberLogVersions;
  readonly secret: ClusterSecret;
}

export interface RaftMemberDeps {
  readonly directories: NameDirectories;
  readonly history: IntegrityHistoryStore;
  /** Absent on a journal node. */
  readonly state?: MemberState & { readonly sizes?: MemberDeps['details'] };
  readonly observer: ReplicationObserver;
  /** True if this node creates a new cluster when its directory is empty. */
  readonly bootstraps: boolean;
  /** Creates a new cluster: its id, and the first entry of its log. */
  readonly bootstrap: () => { readonly clusterId: string; readonly entry: Uint8Array };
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
  const { clock, random, log, user } = env;
  const { directories, versions, history, state } = base;
  const directory = directories.first;
  checkNoSecurityDowngrade(config, directory, (history.current.secretChecksums ?? []).length > 0);
  const secret = openClusterSecret(config, directory, base.bootstraps && nodeConfig.additional === undefined);
  const secretChecksums = checkClusterSecret(config, directory, history.current.secretChecksums);
  const callerFor = (component: string): MemberRpcContext => ({
    user,
    secret,
    identity: new RpcClientIdentity(random.fork(component)),
    clock,
  });
  const sender = {
    self: (): PeerId => group.self,
    clusterId: (): string => assembled.clusterId(),
    incarnationId: (): number | undefined => group.incarnation?.id,
  };
  const links: PeerLinks = await lifecycle.open(
    'links to members',
    () =>
      new PeerLinks(electionTimingOf(config, nodeConfig), {
        ...callerFor('peers'),
        ...sender,
        durableIndexReport: () => replicator.retention.durableIndexReport,
        log,
        stuckMs: Math.max(STUCK_MS, STUCK_TIMEOUTS * config.get(options.electionTimeoutMs)),
        lost: (id) => replicator.lost(id),
      }),
    (opened) => opened.close(),
  );
  let newClusterId = '';
  const deps: MemberDeps = {
    ...env,
    random: random.fork('member'),
    directories,
    history,
    state,
    peers: links,
    snapshots: new RaftSnapshotClient({
      ...callerFor('snapshots'),
      addressOf: (id) => links.addressOf(id),
      knownVersion: versions.known,
    }),
    fetchEntries: createCommittedEntryFetcher({ ...callerFor('entries'), ...sender }, (id) => links.addressOf(id)),
    probeActive: createActiveLeaderProbe(callerFor('transfer')),
    raft: {
      observer: base.observer,
      alone: base.bootstraps,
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
      limits: config.getAll(replicatorOptions),
    },
    versions,
    isLowOnSpace: () => directories.reserve.isLow,
    scrubIntervalMs: config.get(options.scrubIntervalMs),
    details: () => ({ ...state?.sizes?.(), certificateExpiryMs: firstCertificateExpiryMs(env.certificates) }),
  };
  const assembled: AssembledMember = await lifecycle.open(
    'member',
    () => assembleMember(deps),
    ({ close }) => new Promise<void>(close),
  );
  const { replicator, group, membershipManager, integrity } = assembled;
  checkOwnJournal(replicator, nodeConfig, directory);
  if (nodeConfig.contacts.length > 0) checkSoleVoterJournalIntact(replicator, directories.journal);
  replicator.watch(() => links.follow(group.roster));
  replicator.watch(() => {
    const others = group.members.filter(({ id }) => id !== group.self);
    // A member that is catching up sees the rosters from before it joined.
    if (replicator.leader === 0 || others.length === group.members.length) return;
    history.update({ secretChecksums, contacts: others.map(peerAddress), ...(group.votes && { isRejoining: false }) });
  });
  replicator.watch(leaderLogger(replicator, log, env.roleChanged));
  const member = {
    ...assembled,
    nodeConfig,
    links,
    takeover: new HaTransitions(group, membershipManager, callerFor('takeover')),
    bootstrapsAs: base.bootstraps ? nodeConfig.node.name : undefined,
    versions,
    secret,
  };
  const rivals = openConflictingGroupMonitor(env, member, directories, base.isRestorePending);
  lifecycle.add('rival monitor', () => rivals.close());
  integrity.start();
  return { ...member, rivals };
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
export function transferLeadership(
  { group, membershipManager }: Pick<RaftMember, 'group' | 'membershipManager'>,
  clock: Clock,
): Promise<void> {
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
  const addresses = advertisedAddressesOf(config, ports);
  deps.links.announce(peerAddress(addresses));
  const joining = new RaftGroupJoiner({
    replicator,
    group,
    contacts: (spare ?? nodeConfig).contacts,
    node: {
      ...addresses,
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
