import type { ClusterOverview, NamenodeStatus } from '../api/index.js';

/** True for a member that reports a problem with its store or journal, or that keeps crashing. */
export function isUnhealthy({ condition }: NamenodeStatus): boolean {
  return condition !== null && condition !== 'healthy';
}

/** A member's HDFS state and its Raft role, such as "standby (follower)". */
export function formatMemberRole({ name, role, state, votes }: NamenodeStatus, leader: string | null): string {
  if (state === 'unreachable' || state === 'unknown') return state;
  const kind = role === 'journal' ? 'journal node' : state;
  if (leader === null) return `${kind} (no leader)`;
  if (name === leader) return `${kind} (leader)`;
  return `${kind} (${votes ? 'follower' : 'non-voting'})`;
}

/** The leader and the problems of a Raft group, such as "leader nn1, 1 unreachable". */
export function raftGroupSummary({ namenodes, leader }: Pick<ClusterOverview, 'namenodes' | 'leader'>): string {
  const problems = Object.entries({
    unreachable: namenodes.filter(({ state }) => state === 'unreachable'),
    unknown: namenodes.filter(({ state }) => state === 'unknown'),
    unhealthy: namenodes.filter(isUnhealthy),
  }).flatMap(([text, { length }]) => (length === 0 ? [] : [`${length}\u00a0${text}`]));
  return [leader === null ? 'no leader' : `leader ${leader}`, ...problems].join(', ');
}
