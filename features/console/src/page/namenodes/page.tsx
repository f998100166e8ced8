import { type FederationStatus, getJson, isOverviewStale, liveOverview } from '../api/index.js';
import { formatCountWithNoun, formatDateTime, raftGroupSummary, useRefreshTick, useRequest } from '../shared/index.js';
import { AddNamenodeSection, namenodesPageUrl } from './actions.jsx';
import { MemberCard } from './card.jsx';

const READ_EVERY_MS = 5000;

/** The members of the Raft group that serves this page, with controls to change the leader and the membership. */
export function NamenodesPage() {
  const now = liveOverview.value;
  if (now === undefined) return <p class="empty">Loading…</p>;
  return (
    <div class="page readable namenodes">
      <header class="page-title">
        <h1>Namenodes{now.nameservice !== null && ` of ${now.nameservice}`}</h1>
        <p class="muted">
          {formatCountWithNoun(now.namenodes.length, 'Raft member')}, {raftGroupSummary(now)}
        </p>
      </header>
      {now.nameservice !== null && <OtherNameservices own={now.nameservice} />}
      {isOverviewStale.value && (
        <p class="failure">These values are from {formatDateTime(now.atMs)}, and may be out of date.</p>
      )}
      <div class="members">
        {now.namenodes.map((member) => (
          <MemberCard key={member.id} member={member} now={now} />
        ))}
      </div>
      <p class="muted">
        Lag counts the leader's log entries that are not yet durable on a member. A member is verified when a scrub of
        its store and journal finds no damage. Reads are counted since the last start.
      </p>
      <AddNamenodeSection />
    </div>
  );
}

/** Each nameservice is a Raft group of its own, and serves its own Namenodes page. */
function OtherNameservices({ own }: { readonly own: string }) {
  const { value, failure } = useRequest(
    () => getJson<FederationStatus>('/federation'),
    [own, useRefreshTick(READ_EVERY_MS)],
  );
  const others = value?.nameservices.filter(({ name }) => name !== own) ?? [];
  return (
    <nav class="page-title" aria-label="Other nameservices">
      <span class="muted">Other nameservices:</span>
      {failure !== undefined && <span class="failure">{failure}</span>}
      {others.map(({ name, problem, members }) => {
        const url = members.find(({ role, deadMs }) => role !== 'journal' && deadMs === null)?.url;
        return problem === null && url ? (
          <a key={name} href={namenodesPageUrl(url)}>
            {name}
          </a>
        ) : (
          <a key={name} href="/federation">
            {name} (state unknown)
          </a>
        );
      })}
    </nav>
  );
}
