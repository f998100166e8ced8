// A restore creates a new Raft group with the cluster id of the old one. This file keeps two such groups from running
// together.
import { pause } from '@rfs/base/env';
import { isFailure, StartRefused } from '@rfs/base/failure';
import { NOT_A_MEMBER } from '@rfs/protocol/rpc';
import type { DescribeGroupResponseProto, IncarnationProto } from '../../generated/raft.js';
import { type Description, describeAll } from './member-calls.js';
import type { MemberCaller } from './protocol.js';

const POLL_MS = 100;
/** How long an unreachable member delays the start of a node that cannot lead alone. */
const SHORT_WAIT_MS = 2000;

/** The properties of a member that decide which of two groups takes precedence. */
export interface Contender extends Pick<DescribeGroupResponseProto, 'clusterId' | 'lastIndex' | 'isStarting'> {
  readonly incarnation: IncarnationProto;
}

/**
 * - `start`: no other group responds.
 * - `wait`: a member of another group is also starting, and will yield.
 * - `rejoin`: this node has only an unused copy of the backup from which the other group was restored. The node deletes
 *   its copy and joins that group.
 */
type Decision = 'start' | 'wait' | 'rejoin';

/**
 * Queries the groups of the other members before this node takes part in Raft. This node's member port must be open, so
 * that of two nodes that start together at least one sees the other. Throws StartRefused if the other group has
 * precedence, and this node may have data that the other group lacks.
 * @param mayLeadAlone if true, each response is awaited for the full call timeout
 */
export async function checkConflictingGroups(
  caller: MemberCaller,
  own: Contender,
  addresses: readonly string[],
  mayLeadAlone: boolean,
): Promise<Exclude<Decision, 'wait'>> {
  for (; ; await pause(caller.clock, POLL_MS)) {
    const answered = new AbortController();
    const limit = mayLeadAlone
      ? []
      : [pause(caller.clock, SHORT_WAIT_MS, answered.signal).then((): Description[] => [])];
    const responses = await Promise.all(addresses.map((each) => Promise.race([describeAll(caller, [each]), ...limit])));
    answered.abort();
    const decision = decide(own, responses.flat());
    if (decision !== 'wait') return decision;
  }
}

/** Throws StartRefused. */
export function decide(own: Contender, others: readonly Description[]): Decision {
  const decisions = new Set<Decision>();
  for (const { address, response } of others) {
    if (isFailure(response)) {
      // Each restore without a cluster secret generates a new one, so such nodes cannot query each other.
      if (response.code === NOT_A_MEMBER && isUnused(own)) throw otherSecret(address);
      continue;
    }
    const { incarnation } = response;
    if (incarnation === undefined || incarnation.id === own.incarnation.id || response.clusterId !== own.clusterId)
      continue;
    const conflicting = { ...response, incarnation };
    if (conflicting.isStarting === true && hasPrecedence(own, conflicting)) decisions.add('wait');
    else if (isUnused(own) && haveSameBackup(own, conflicting)) decisions.add('rejoin');
    else throw otherGroup(address, own, conflicting);
  }
  return decisions.has('rejoin') ? 'rejoin' : decisions.has('wait') ? 'wait' : 'start';
}

/**
 * Between two nodes that are both starting, the later restore wins, unless it is an unused copy of the other's backup.
 */
function hasPrecedence(one: Contender, other: Contender): boolean {
  if (haveSameBackup(one, other) && isUnused(one) !== isUnused(other)) return isUnused(other);
  return (one.incarnation.restoredMs - other.incarnation.restoredMs || one.incarnation.id - other.incarnation.id) > 0;
}

/** True if no entry has been appended since the restore. */
function isUnused({ incarnation, lastIndex }: Contender): boolean {
  return incarnation.id !== 0 && lastIndex === incarnation.index;
}

function haveSameBackup({ incarnation: one }: Contender, { incarnation: other }: Contender): boolean {
  return one.backupMs !== undefined && one.backupMs === other.backupMs && one.index === other.index;
}

/** Names a group in a message, such as "the original group". */
export function describeIncarnation({ id, restoredMs, backupMs }: IncarnationProto): string {
  if (id === 0) return 'the original group';
  const origin =
    backupMs === undefined
      ? 'a restore in place or an import'
      : `a restore of the backup of ${new Date(backupMs).toISOString()}`;
  return `the group created at ${new Date(restoredMs).toISOString()} by ${origin}`;
}

function otherGroup(address: string, own: Contender, conflicting: Contender): StartRefused {
  return new StartRefused(
    `there are two Raft groups of cluster ${own.clusterId}. This node belongs to ${describeIncarnation(own.incarnation)}, and the ` +
      `member at ${address} to ${describeIncarnation(conflicting.incarnation)}. Choose the group to keep. Stop each member of the other ` +
      'one, move its name directories away except for the cluster secret, and start it again. It then joins the remaining group',
  );
}

function otherSecret(address: string): StartRefused {
  return new StartRefused(
    `this node begins a new Raft group, and the member at ${address} has another cluster secret, so it may belong to a second one. ` +
      'Give all members the same secret, and start again',
  );
}
