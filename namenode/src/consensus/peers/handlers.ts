import { MalformedBytes } from '@rfs/base/bytes';
import { type Failure, isFailure } from '@rfs/base/failure';
import type { LogIndex } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import { RFS_VERSION } from '@rfs/base/metrics';
import { failure } from '@rfs/protocol/exceptions';
import { type ProtocolTable, type RpcCall, withAuthorization } from '@rfs/protocol/rpc';
import type { ServicePolicy } from '@rfs/protocol/users';
import type {
  DatanodesOfReleaseProto,
  DescribeGroupResponseProto,
  HandshakeRequestProto,
  NextVersionProto,
} from '../../generated/raft.js';
import type { IntegrityMonitor } from '../integrity/index.js';
import type { CommittedRange } from '../journal/index.js';
import { encodeMembership, type RaftMessage } from '../raft/index.js';
import {
  decodeRaftMember,
  encodeRaftMember,
  type MemberLogVersions,
  membersLackingLogVersion,
  peerAddress,
  type RaftGroupView,
  type RaftMemberInfo,
  type RaftReplicator,
} from '../replicator/index.js';
import { decodeRaftMessage } from './codec.js';
import type { ConflictingGroupMonitor } from './conflicting-group-monitor.js';
import { offerJournalContinuation } from './journal-continuation.js';
import type { PeerLinks } from './links.js';
import type { MembershipManager } from './membership-manager.js';
import { peerProtocol, raftGroupProtocol } from './protocol.js';

/** The dependencies of the handlers of the group's protocols. */
export interface GroupProtocolDeps {
  readonly replicator: RaftReplicator;
  readonly group: RaftGroupView;
  readonly membershipManager: MembershipManager;
  readonly integrity: IntegrityMonitor;
  readonly onReport: IntegrityMonitor['onReport'];
  readonly clusterId: () => string;
  /** The name of this node, if it is configured to bootstrap a cluster. */
  readonly bootstrapsAs?: string | undefined;
  readonly versions: MemberLogVersions;
  /** The fetched fraction of a snapshot, from 0 to 1; undefined while no snapshot is being fetched. */
  readonly fetched?: () => number | undefined;
}

export interface MemberProtocolDeps extends GroupProtocolDeps {
  readonly links: PeerLinks;
  readonly rivals: ConflictingGroupMonitor;
}

type LedCall = RpcCall<{ leaderRpc?: string | undefined }>;

const NOTHING = {};

/**
 * Adds the protocols between members: Raft messages, joining, and forwarded commands. The callers are already
 * authenticated as members.
 */
export function addMemberProtocols(table: ProtocolTable, services: MemberProtocolDeps, log: Logger): void {
  const { replicator, membershipManager } = services;
  table.add(peerProtocol, {
    handshake: (call, sender) => {
      const { clusterId, from, to, address } = sender;
      const refusal = checkSender(services, sender);
      if (refusal !== undefined) {
        // When a node joins, the members connect to it before the node knows that it is a member.
        if (refusal.code !== 'RetriableException')
          log.warn('refused a member of another group', { clusterId, from, to, address: call.clientAddress });
        call.fail(refusal);
        return;
      }
      services.links.onHandshake(from, address);
      call.reply(NOTHING);
    },
    exchangeClaims: (call, claim) => call.reply(services.rivals.onClaim(claim)),
    deliver: (call, request) => {
      const messages: RaftMessage[] = [];
      try {
        for (const message of request.messages) messages.push(decodeRaftMessage(message));
      } catch (error) {
        if (!(error instanceof MalformedBytes)) throw error;
        call.fail(failure('IOException', error.message));
        return;
      }
      const { from, durable, groupDurable, noReply } = request;
      replicator.retention.onReport(from, {
        durable: durable as LogIndex,
        groupDurable: groupDurable as LogIndex | undefined,
      });
      if (messages.length > 0) replicator.receiveAll(messages);
      if (noReply === true) call.end();
      else call.reply(NOTHING);
    },
    report: (call, report) => {
      services.onReport(report);
      call.reply(NOTHING);
    },
    readEntries: (call, { sender, firstIndex, lastIndex, lastTerm }) => {
      const refusal = checkSender(services, sender);
      if (refusal !== undefined) {
        call.fail(refusal);
        return;
      }
      const { previousTerm, entries } = replicator.readCommitted({ firstIndex, lastIndex, lastTerm } as CommittedRange);
      call.reply({ previousTerm, entries: [...entries] });
    },
    continueJournal: (call, { name }) => {
      const offer = offerJournalContinuation(replicator, name);
      if (offer === undefined) call.fail(failure('IOException', `This node offers no continuation to ${name}`));
      else call.reply(offer);
    },
  });
  table.add(raftGroupProtocol, {
    describe: (call) => call.reply(describeRaftGroup(services)),
    join: (call, { member, knownVersion, clusterId, incarnationId }) => {
      const isMeant = !clusterId || clusterId === services.clusterId();
      const elsewhere = isMeant
        ? (checkIncarnation(services, incarnationId) ?? leaderElsewhere(services))
        : failure('IOException', `This node is not in ${clusterId}`);
      if (isFailure(elsewhere)) call.fail(elsewhere);
      else if (elsewhere !== undefined)
        call.reply({ leaderPeer: peerAddress(elsewhere), id: 0, membership: undefined });
      else
        membershipManager.join(decodeRaftMember(member), knownVersion, (result) => {
          if (isFailure(result)) call.fail(result);
          else call.reply({ leaderPeer: undefined, id: result.id, membership: encodeMembership(result.membership) });
        });
    },
    transfer: (call, { member }) => runOnLeader(services, call, (done) => membershipManager.transfer(member, done)),
  });
}

/** Adds the protocol for operators. Only superusers may change the group. */
export function addRaftGroupProtocol(
  table: ProtocolTable,
  services: GroupProtocolDeps,
  superusers: ServicePolicy,
  datanodes: () => DatanodesOfReleaseProto[],
): void {
  const { membershipManager, integrity } = services;
  const respond = (call: RpcCall<object>, refusal: Failure | undefined): void =>
    refusal === undefined ? call.reply(NOTHING) : call.fail(refusal);
  table.add(raftGroupProtocol, {
    ...withAuthorization<typeof raftGroupProtocol.methods>(superusers, {
      remove: (call, { member }) => runOnLeader(services, call, (done) => membershipManager.remove(member, done)),
      transfer: (call, { member }) => runOnLeader(services, call, (done) => membershipManager.transfer(member, done)),
      verify: (call) => {
        integrity.scrubber.force();
        call.reply(NOTHING);
      },
      repair: (call) => respond(call, integrity.requestRepair()),
      acceptLoss: (call) => respond(call, integrity.acceptLoss()),
    }),
    describe: (call) => call.reply({ ...describeRaftGroup(services), datanodes: datanodes() }),
  });
}

/** Runs a command that only the leader may execute. Other members respond with the leader's address. */
function runOnLeader(
  services: GroupProtocolDeps,
  call: LedCall,
  give: (done: (refusal: Failure | undefined) => void) => void,
): void {
  const elsewhere = leaderElsewhere(services);
  if (isFailure(elsewhere)) call.fail(elsewhere);
  else if (elsewhere !== undefined) call.reply({ leaderRpc: elsewhere.rpc });
  else give((refusal) => (refusal === undefined ? call.reply({ leaderRpc: undefined }) : call.fail(refusal)));
}

/** Rejects a sender that belongs to another group, or means another member. */
function checkSender(services: MemberProtocolDeps, sender: HandshakeRequestProto): Failure | undefined {
  return (
    checkHandshake(services, sender.clusterId, sender.to) ??
    checkIncarnation(services, sender.incarnationId) ??
    checkAdmitted(services, sender.from)
  );
}

function checkHandshake({ group, clusterId }: MemberProtocolDeps, foreign: string, to: number): Failure | undefined {
  const own = clusterId();
  if (own === '') return failure('RetriableException', 'This node belongs to no group yet');
  if (foreign !== own) {
    return failure('AccessControlException', `A member of cluster ${foreign} connected to a member of cluster ${own}`);
  }
  if (to !== group.self) return failure('AccessControlException', `Member ${to} is not here, this is ${group.self}`);
  return undefined;
}

/**
 * Rejects a node of another incarnation of the group. Incarnations have different logs, and may use the same Raft ids.
 */
function checkIncarnation({ group }: GroupProtocolDeps, foreign: number | undefined): Failure | undefined {
  const own = group.incarnation?.id;
  if (own === undefined || foreign === undefined || own === foreign) return undefined;
  return failure('IOException', 'A restore has split this cluster into two Raft groups. See "rfs doctor"');
}

/** A sole voter has admitted every member itself. If it does not know one, the two logs may differ in the same term. */
function checkAdmitted({ replicator }: GroupProtocolDeps, from: number): Failure | undefined {
  if (!replicator.isSoleVoter || from <= replicator.storedRoster.lastId) return undefined;
  return failure('IOException', `The journal of this node was rolled back to the time before member ${from} joined`);
}

/** Returns the leader if it is another member, undefined if this member leads, and a failure if no leader is known. */
function leaderElsewhere({ group }: GroupProtocolDeps): RaftMemberInfo | undefined | Failure {
  if (group.leading) return undefined;
  const { leader } = group;
  if (leader === undefined || leader.id === group.self) return failure('RetriableException', 'The group has no leader');
  return leader;
}

/** Describes the group as this member knows it. Only the leader knows the replication progress of the other members. */
export function describeRaftGroup({
  replicator,
  group,
  clusterId,
  bootstrapsAs,
  versions,
  fetched,
  integrity,
}: GroupProtocolDeps): DescribeGroupResponseProto {
  const share = fetched?.();
  const voters = replicator.membership?.voters ?? [];
  return {
    clusterId: clusterId(),
    bootstrapsAs,
    self: group.self,
    leader: replicator.leader,
    term: replicator.term,
    firstIndex: replicator.firstIndex,
    lastIndex: replicator.lastIndex,
    committedIndex: replicator.committedIndex,
    appliedIndex: replicator.appliedIndex,
    members: group.members.map((member) => {
      const progress = replicator.progressOf(member.id);
      return {
        member: encodeRaftMember(member),
        voter: voters.includes(member.id),
        matchIndex: progress?.match,
        reachable: progress?.reachable,
        integrity: integrity.of(member.id),
      };
    }),
    leading: group.leading,
    fetchedPercent: share === undefined ? undefined : Math.floor(share * 100),
    version: versions.valid,
    nextVersion: group.leading ? nextVersion(group, versions) : undefined,
    release: RFS_VERSION,
    datanodes: [],
    incarnation: group.incarnation,
    isStarting: replicator.membership === undefined,
    conflict: replicator.conflict,
  };
}

function nextVersion(group: RaftGroupView, { known, valid }: MemberLogVersions): NextVersionProto | undefined {
  if (valid === undefined || valid >= known) return undefined;
  return { version: known, waitsFor: membersLackingLogVersion(group, known) };
}
