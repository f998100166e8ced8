import { useRef } from 'preact/hooks';
import { actingUserName, type ClusterOverview, getJson, type NamenodeStatus, type NodeDetails } from '../api/index.js';
import {
  formatCompactCount,
  formatCount,
  formatCountWithNoun,
  formatDateTime,
  formatDuration,
  formatMemberRole,
  isUnhealthy,
  nodePageUrl,
  useRefreshTick,
  useRequest,
} from '../shared/index.js';
import { FollowerActions } from './actions.jsx';
import { readRate } from './read-rate.js';

const READ_EVERY_MS = 5000;

/** One member of the Raft group: what the leader knows about it, and what its own metrics report. */
export function MemberCard({ member, now }: { readonly member: NamenodeStatus; readonly now: ClusterOverview }) {
  const { name, role, state, rpc, condition } = member;
  const { value: details, failure } = useDetails(name);
  const leader = now.namenodes.find((each) => each.name === now.leader);
  const problem = failure ?? details?.failure;
  const facts = {
    Condition: isUnhealthy(member) ? <strong class="level-danger">{condition}</strong> : condition,
    'Raft term': ifKnown(details?.term, formatCount),
    Lag: lagText(member),
    // The condition and the time of the scrub come in the same report.
    'Last verified': condition === null ? undefined : (ifKnown(member.verifiedMs, formatDateTime) ?? 'never'),
    Uptime: details && ifKnown(details.startedMs, (ms) => formatDuration(details.atMs - ms)),
    Restarts: ifKnown(details?.restarts, formatCount),
    ...(role === 'namenode' && {
      'Reads served': ifKnown(details?.readsServed, formatCount),
      'Read rate': ifKnown(details?.readsServed, () => ifKnown(details?.rate, rateText) ?? 'measuring…'),
    }),
    Version: details?.release,
    'RPC address': rpc,
  };
  return (
    <article class={member === leader ? 'member leader' : 'member'} aria-label={name}>
      <header>
        <h2>
          <a href={nodePageUrl(name)}>{name}</a>
        </h2>
        <span class={state === 'unreachable' ? 'level-danger' : undefined}>{formatMemberRole(member, now.leader)}</span>
      </header>
      <dl>
        {Object.entries(facts).map(([label, value]) => (
          <div key={label}>
            <dt>{label}</dt>
            <dd>{value ?? <span class="muted">unknown</span>}</dd>
          </div>
        ))}
      </dl>
      {problem && state !== 'unreachable' && <p class="muted">Metrics are unavailable. {problem}</p>}
      {leader !== undefined && member !== leader && <FollowerActions member={member} leader={leader} />}
    </article>
  );
}

function useDetails(name: string) {
  const previous = useRef<NodeDetails | undefined>(undefined);
  const tick = useRefreshTick(READ_EVERY_MS);
  const read = async () => {
    const before = previous.current;
    const details = await getJson<NodeDetails>(`/node?${new URLSearchParams({ name })}`);
    previous.current = details;
    return { ...details, tick, rate: readRate(before, details) };
  };
  const request = useRequest(read, [actingUserName.value, tick]);
  // Requests can hang, as when a namenode is paused. The last values must not be shown as current then.
  const isOutdated = request.value !== undefined && tick - request.value.tick > 1;
  return isOutdated ? { value: undefined, failure: 'The request was not answered in time.' } : request;
}

function ifKnown(value: number | null | undefined, format: (value: number) => string): string | undefined {
  return typeof value === 'number' ? format(value) : undefined;
}

function lagText({ lag, fetchedPercent }: NamenodeStatus): string | undefined {
  if (fetchedPercent !== null) return `fetching a snapshot, ${fetchedPercent} %`;
  return ifKnown(lag, (entries) => formatCountWithNoun(entries, 'entry', 'entries'));
}

function rateText(perSecond: number): string {
  return `${formatCompactCount(perSecond)} ops/s`;
}
