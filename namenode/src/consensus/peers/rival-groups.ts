// A restore creates a new Raft group with the cluster id of the old one. This file keeps two such groups from running together.
import { pause } from '@rfs/base/env';
import { isFailure, StartRefused } from '@rfs/base/failure';
import { NOT_A_MEMBER } from '@rfs/protocol/rpc';
import type { DescribeGroupResponseProto, IncarnationProto } from '../../generated/raft.js';
import { type Description, describeAll } from './member-calls.js';
import type { MemberCaller } from './protocol.js';

const POLL_MS = 100;
/** How long an unreachable member delays the start of a node that cannot lead alone. */
const SHORT_WAIT_MS = 2000;

/** A member, as far as the choice between two groups depends on it. */
export interface Contender extends Pick<DescribeGroupResponseProto, 'clusterId' | 'lastIndex' | 'isStarting'> {
  readonly incarnation: IncarnationProto;
}

/**
 * - `start`: no other group answers.
 * - `wait`: a member of another group is starting too, and will give way.
 * - `rejoin`: this node has only an unused copy of the backup from which the other group was restored. It deletes that, and joins.
 */
type Decision = 'start' | 'wait' | 'rejoin';

/**
 * Asks the other members for their groups before this node takes part in Raft. Its member port must be open, so that of two nodes
 * that start together at least one sees the other. Throws StartRefused if the other group has precedence, and this node may have
 * data that the other group lacks.
 * @param mayLeadAlone waits for each answer as long as a call may take
 */
export async function checkRivalGroups(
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
    const answers = await Promise.all(addresses.map((each) => Promise.race([describeAll(caller, [each]), ...limit])));
    answered.abort();
    const decision = decide(own, answers.flat());
    if (decision !== 'wait') return decision;
  }
}

/** Throws StartRefused. */
export function decide(own: Contender, others: readonly Description[]): Decision {
  const decisions = new Set<Decision>();
  for (const { address, answer } of others) {
    if (isFailure(answer)) {
      // Each restore without a secret makes its own, and such nodes cannot ask each other.
      if (answer.code === NOT_A_MEMBER && isUnused(own)) throw otherSecret(address);
      continue;
    }
    const { incarnation } = answer;
    if (incarnation === undefined || incarnation.id === own.incarnation.id || answer.clusterId !== own.clusterId)
      continue;
    const rival = { ...answer, incarnation };
    if (rival.isStarting === true && hasPrecedence(own, rival)) decisions.add('wait');
    else if (isUnused(own) && haveSameBackup(own, rival)) decisions.add('rejoin');
    else throw otherGroup(address, own, rival);
  }
  return decisions.has('rejoin') ? 'rejoin' : decisions.has('wait') ? 'wait' : 'start';
}

/** Between two nodes that are both starting, the later restore wins, unless it is an unused copy of the other's backup. */
function hasPrecedence(one: Contender, other: Contender): boolean {
  if (haveSameBackup(one, other) && isUnused(one) !== isUnused(other)) return isUnused(other);
  return (one.incarnation.restoredMs - other.incarnation.restoredMs || one.incarnation.id - other.incarnation.id) > 0;
}

/** True if the log ends with the entries of the restore. */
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

function otherGroup(address: string, own: Contender, rival: Contender): StartRefused {
  return new StartRefused(
    `there are two Raft groups of cluster ${own.clusterId}. This node belongs to ${describeIncarnation(own.incarnation)}, and the ` +
      `member at ${address} to ${describeIncarnation(rival.incarnation)}. Choose the group to keep. Stop each member of the other ` +
      'one, move its name directories away except for the cluster secret, and start it again. It then joins the remaining group',
  );
}

function otherSecret(address: string): StartRefused {
  return new StartRefused(
    `this node begins a new Raft group, and the member at ${address} has another cluster secret, so it may belong to a second one. ` +
      'Give all members the same secret, and start again',
  );
}
