import type { ComponentChildren } from 'preact';
import type { Namenode } from '../api/index.js';
import { countText, timeText } from './format.js';
import { nodePage } from './state.js';

interface MemberListProps {
  readonly members: readonly Namenode[];
  readonly leader: string | null;
  /** Buttons at the end of a line. */
  readonly actions?: (member: Namenode) => ComponentChildren;
}

/** The members of a Raft group, with their role, lag and reachability. */
export function MemberList({ members, leader, actions }: MemberListProps) {
  return (
    <ul class="members">
      {members.map((member) => (
        <li key={member.id} class={member.state === 'unreachable' || isUnhealthy(member) ? 'level-danger' : undefined}>
          <strong>
            <a href={nodePage(member.name)}>{member.name}</a>
          </strong>
          <span>{roleText(member, leader)}</span>
          <span class="muted">
            {member.url === null ? member.rpc : new URL(member.url).host}
            {member.verifiedMs !== null && `, verified ${timeText(member.verifiedMs)}`}
          </span>
          {actions !== undefined && <span class="member-actions">{actions(member)}</span>}
        </li>
      ))}
    </ul>
  );
}

function isUnhealthy({ condition }: Pick<Namenode, 'condition'>): boolean {
  return condition !== null && condition !== 'healthy';
}

/** A short description of a member's role. */
export function roleText(
  { name, role, state, votes, lag, fetchedPercent, condition }: Namenode,
  leader: string | null,
): string {
  if (state === 'unreachable') return 'does not respond';
  if (isUnhealthy({ condition })) return name === leader ? `leads, ${condition}` : `${condition}`;
  if (name === leader) return 'leads';
  if (leader === null) return 'waiting for a leader';
  if (fetchedPercent !== null) return `fetching a snapshot, ${Math.round(fetchedPercent)} %`;
  const kind = role === 'journal' ? 'journal node' : 'standby';
  const behind = lag === null || lag === 0 ? '' : `, ${countText(lag)} changes behind`;
  return `${kind}${behind}${votes ? '' : ', not yet a voter'}`;
}
