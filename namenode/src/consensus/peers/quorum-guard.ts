import type { Failure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type { PeerId } from '../raft/index.js';
import type { MemberRoster, RaftMemberInfo, RaftReplicator } from '../replicator/index.js';

type Progress = Pick<RaftReplicator, 'progressOf' | 'unfitPeers'>;

/**
 * Checks whether `voters` may become the voting members. Returns undefined if a majority of them is reachable and
 * caught up. Otherwise returns a failure, because the new voters could neither elect a leader nor undo the change. The
 * failure is a RetriableException if the condition may be transient.
 */
export function checkNewVoterQuorum(
  group: Progress,
  { members }: MemberRoster,
  voters: readonly PeerId[],
): Failure | undefined {
  const missing = voters.filter((id) => !isReady(group.progressOf(id)));
  if (voters.length - missing.length > voters.length / 2) return undefined;
  const names = (ids: readonly PeerId[]): string =>
    ids.map((id) => members.find((member) => member.id === id)?.name ?? String(id)).join(', ');
  const unreachable = missing.filter((id) => group.progressOf(id)?.reachable !== true);
  const left = `Too few of the new voters ${names(voters)} are ready, so the group could not elect a leader`;
  if (unreachable.length === 0) {
    return failure('RetriableException', `${left}: ${names(missing)} must catch up first`);
  }
  const next = `start it again, or remove it first (rfs haadmin -remove ${names(unreachable.slice(0, 1))})`;
  return failure('IOException', `${left}: ${names(unreachable)} does not respond; ${next}`);
}

/**
 * Returns the reason why leadership cannot be transferred to the member now, or undefined. A transfer blocks all
 * writes.
 */
export function checkLeadershipTransfer(group: Progress, { id, name, role }: RaftMemberInfo): Failure | undefined {
  const progress = group.progressOf(id);
  if (role === 'journal')
    return failure('ServiceFailedException', `${name} is a journal node and cannot become the leader`);
  if (progress?.reachable !== true)
    return failure('ServiceFailedException', `${name} does not respond; restart it first`);
  if (group.unfitPeers.has(id))
    return failure('ServiceFailedException', `${name} must be repaired first (see rfs haadmin -status)`);
  if (progress.isCaughtUp) return undefined;
  return failure('ServiceFailedException', `${name} is behind and must catch up first (see rfs haadmin -status)`);
}

function isReady(progress: ReturnType<RaftReplicator['progressOf']>): boolean {
  return progress?.reachable === true && progress.isCaughtUp;
}
