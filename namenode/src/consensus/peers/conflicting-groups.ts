// A restore creates a new Raft group with the cluster id of the old one. This file has the rules for two such groups,
// and the check at startup.
import { pause } from '@rfs/base/env';
import { isFailure, StartRefused } from '@rfs/base/failure';
import { NOT_A_MEMBER_EXCEPTION } from '@rfs/protocol/rpc';
import type { DescribeGroupResponseProto, IncarnationProto } from '../../generated/raft.js';
import { describeAllMembers, type MemberDescribeResult } from './member-calls.js';
import type { MemberRpcContext } from './protocol.js';

const POLL_MS = 100;
/** How long an unreachable member delays the start of a node that cannot lead alone. */
const SHORT_WAIT_MS = 2000;

/** The advice for a member that has given way to another group. */
export const REJOIN_ADVICE =
  "To join the other group, move the contents of this node's name directories away except for the cluster secret, and start it again";

/** The properties of a member that decide which of two groups takes precedence. */
export interface RaftGroupConflictContender
  extends Pick<DescribeGroupResponseProto, 'clusterId' | 'lastIndex' | 'isStarting'> {
  readonly incarnation: IncarnationProto;
  /** Set if the member can lead alone. `lastId` is the highest Raft id that its log has issued. */
  readonly soleVoter?: { readonly lastId: number; readonly members: readonly { readonly id: number }[] } | undefined;
}

/**
 * - `start`: no other group responds, or only stray members of one.
 * - `wait`: a member of another group is also starting, and will yield.
 * - `rejoin`: this node has only an unused copy of the backup from which the other group was restored. The node deletes
 *   its copy and joins that group.
 */
type Decision = 'start' | 'wait' | 'rejoin';

/**
 * Queries the groups of the other members before this node takes part in Raft. This node's member port must be open, so
 * that of two nodes that start together at least one sees the other. Throws StartRefused if the other group has
 * precedence, and this node may have data that the other group lacks.
 * A sole voter awaits each response for the full call timeout.
 */
export async function checkConflictingGroups(
  caller: MemberRpcContext,
  own: RaftGroupConflictContender,
  addresses: readonly string[],
): Promise<Exclude<Decision, 'wait'>> {
  for (; ; await pause(caller.clock, POLL_MS)) {
    const waiting = new AbortController();
    const limit = own.soleVoter
      ? []
      : [pause(caller.clock, SHORT_WAIT_MS, waiting.signal).then((): MemberDescribeResult[] => [])];
    const responses = await Promise.all(
      addresses.map((each) => Promise.race([describeAllMembers(caller, [each]), ...limit])),
    );
    waiting.abort();
    const decision = resolveRaftGroupConflict(own, responses.flat());
    if (decision !== 'wait') return decision;
  }
}

/** Throws StartRefused. */
export function resolveRaftGroupConflict(
  own: RaftGroupConflictContender,
  others: readonly MemberDescribeResult[],
): Decision {
  const decisions = new Set<Decision>();
  const isOwnGroupRunning = others.some(
    ({ response }) => !isFailure(response) && isSameGroup(own, response) && response.isStarting !== true,
  );
  for (const { address, response } of others) {
    if (isFailure(response)) {
      // Each restore without a cluster secret generates a new one, so such nodes cannot query each other.
      if (response.code === NOT_A_MEMBER_EXCEPTION && isUnused(own)) throw otherSecret(address);
      continue;
    }
    const rollback = checkJournalNotRolledBack(own, response);
    if (rollback !== undefined)
      throw new StartRefused(
        `${rollback}. ${REJOIN_ADVICE}. If that group has no majority left, see "rfs restore --in-place"`,
      );
    const { incarnation } = response;
    if (incarnation === undefined || incarnation.id === own.incarnation.id || response.clusterId !== own.clusterId)
      continue;
    const conflicting = { ...response, incarnation };
    if (conflicting.isStarting === true && hasPrecedence(own, conflicting)) decisions.add('wait');
    else if (isUnused(own) && haveSameBackup(own, conflicting)) decisions.add('rejoin');
    // Once this node runs, its ConflictingGroupMonitor stops it if the other group works and supersedes its own.
    else if (!isOwnGroupRunning && !isStray(own, conflicting)) throw otherGroup(address, own, conflicting);
  }
  return decisions.has('rejoin') ? 'rejoin' : decisions.has('wait') ? 'wait' : 'start';
}

/** True if `one` was restored from a state of `other`, directly or not. Every group descends from the original one. */
export function isRaftGroupRestoredFrom(one: IncarnationProto, other: IncarnationProto): boolean {
  return one.id !== other.id && (other.id === 0 || one.ancestors.includes(other.id));
}

/**
 * A sole voter has every member and every committed entry of its group in its journal. Describes the proof if `other`
 * shows that it has not, which means that the group has continued without it.
 */
export function checkJournalNotRolledBack(
  own: RaftGroupConflictContender,
  other: DescribeGroupResponseProto,
): string | undefined {
  if (own.soleVoter === undefined || !isSameGroup(own, other)) return undefined;
  const isLearner = other.members.some(({ member, voter }) => member.id === other.self && !voter);
  const { lastId, members } = own.soleVoter;
  // A removed member never returns under its id. If its log is longer, it was rolled back itself and has continued alone.
  const isAhead = members.some(({ id }) => id === other.self) && other.committedIndex > own.lastIndex;
  if (isLearner || (other.self <= lastId && !isAhead)) return undefined;
  return `The journal of this node was rolled back to a time when it was the only voter, and member ${other.self} belongs to the group that has continued since`;
}

function isSameGroup(own: RaftGroupConflictContender, other: DescribeGroupResponseProto): boolean {
  return own.clusterId === other.clusterId && own.incarnation.id === other.incarnation?.id;
}

/** True if `other` runs without a leader, and has no claim against a group that was in use. */
function isStray(
  own: RaftGroupConflictContender,
  other: RaftGroupConflictContender & DescribeGroupResponseProto,
): boolean {
  const isLeaderless = other.isStarting !== true && other.leader === 0;
  return isLeaderless && !isUnused(own) && !isRaftGroupRestoredFrom(other.incarnation, own.incarnation);
}

/**
 * Between two nodes that are both starting, the later restore wins, unless it is an unused copy of the other's backup.
 */
function hasPrecedence(one: RaftGroupConflictContender, other: RaftGroupConflictContender): boolean {
  if (haveSameBackup(one, other) && isUnused(one) !== isUnused(other)) return isUnused(other);
  return (one.incarnation.restoredMs - other.incarnation.restoredMs || one.incarnation.id - other.incarnation.id) > 0;
}

/** True if no entry has been appended since the restore. */
function isUnused({ incarnation, lastIndex }: RaftGroupConflictContender): boolean {
  return incarnation.id !== 0 && lastIndex === incarnation.index;
}

function haveSameBackup(
  { incarnation: one }: RaftGroupConflictContender,
  { incarnation: other }: RaftGroupConflictContender,
): boolean {
  return one.backupMs !== undefined && one.backupMs === other.backupMs && one.index === other.index;
}

/** Names a group in a message, such as "the original group". */
export function describeGroupIncarnation({ id, restoredMs, backupMs }: IncarnationProto): string {
  if (id === 0) return 'the original group';
  const origin =
    backupMs === undefined
      ? 'a restore in place or an import'
      : `a restore of the backup of ${new Date(backupMs).toISOString()}`;
  return `the group created at ${new Date(restoredMs).toISOString()} by ${origin}`;
}

function otherGroup(
  address: string,
  own: RaftGroupConflictContender,
  conflicting: RaftGroupConflictContender,
): StartRefused {
  return new StartRefused(
    `there are two Raft groups of cluster ${own.clusterId}. This node belongs to ${describeGroupIncarnation(own.incarnation)}, and the ` +
      `member at ${address} to ${describeGroupIncarnation(conflicting.incarnation)}. Choose the group to keep. Stop each member of the other ` +
      'one, move its name directories away except for the cluster secret, and start it again. It then joins the remaining group',
  );
}

function otherSecret(address: string): StartRefused {
  return new StartRefused(
    `this node begins a new Raft group, and the member at ${address} has another cluster secret, so it may belong to a second one. ` +
      'Give all members the same secret, and start again',
  );
}
