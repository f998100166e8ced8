import type { FederationStatus, NameserviceMember, NameserviceStatus } from '../api/index.js';
import { FileLink, formatCompactCount, formatCountWithNoun, formatDuration, UsageBar } from '../shared/index.js';
import { nameserviceColorClass } from './colors.js';

const SHOWN_SUBTREES = 4;
const MOST = 0.9;
const ROLES: Readonly<Record<NameserviceMember['role'], string>> = {
  leader: 'active',
  follower: 'standby',
  journal: 'journal node',
  reader: 'non-voting',
  learner: 'catching up',
  unknown: 'unknown',
};

interface CardProps {
  readonly federation: FederationStatus;
  readonly nameservice: NameserviceStatus;
}

/** The load of one nameservice against its limits, its members, and where its calls go. */
export function NameserviceCard({ federation, nameservice: { name, problem, load, members, subtrees } }: CardProps) {
  const { controller, nameservices } = federation;
  return (
    <article class={`nameservice ${nameserviceColorClass(federation, name)}`} aria-label={name}>
      <header>
        <h3>{name}</h3>
        {name === nameservices[0]?.name && <span class="muted">root group</span>}
      </header>
      {problem !== null && <p class="failure">{problem}</p>}
      {load !== null && controller !== null && (
        <>
          {load.missingBlocks > 0 && (
            <p class="failure">{formatCountWithNoun(load.missingBlocks, 'block is', 'blocks are')} missing.</p>
          )}
          {load.safeMode && <p class="level-warning">Safe mode is on.</p>}
          <div class="nameservice-load">
            <Amount
              value={load.calls}
              max={controller.maxCalls}
              unit="calls/s"
              more={`${rate(load.changes)} changes/s`}
            />
            <Amount
              value={load.entries}
              max={controller.maxEntries}
              unit="entries"
              more={`${formatCompactCount(load.blocks)} blocks`}
            />
          </div>
        </>
      )}
      <ul aria-label="Members">
        {members
          .toSorted((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }))
          .map((member) => (
            <Member key={member.name} member={member} />
          ))}
      </ul>
      {subtrees.length > 0 && (
        <ul aria-label="The hottest and largest subtrees">
          {withoutAncestors(subtrees)
            .slice(0, SHOWN_SUBTREES)
            .map(({ path, calls, entries }) => (
              <li key={path}>
                <FileLink path={path} />
                <span class="muted">{rate(calls)} calls/s</span>
                <span class="muted">{formatCompactCount(entries)} entries</span>
              </li>
            ))}
        </ul>
      )}
    </article>
  );
}

/** Omits the directories that are only ancestors of another listed subtree. */
function withoutAncestors(subtrees: NameserviceStatus['subtrees']): NameserviceStatus['subtrees'] {
  return subtrees.filter(
    (outer) =>
      !subtrees.some(
        ({ path, calls, entries }) =>
          path.startsWith(`${outer.path}/`) && calls >= MOST * outer.calls && entries >= MOST * outer.entries,
      ),
  );
}

interface AmountProps {
  readonly value: number;
  readonly max: number;
  readonly unit: string;
  readonly more: string;
}

function Amount({ value, max, unit, more }: AmountProps) {
  return (
    <div>
      <p>
        <strong>{rate(value)}</strong> of {formatCompactCount(max)} {unit}
      </p>
      <UsageBar share={value / max} label="Above this limit the controller advises a move" />
      <p class="muted">{more}</p>
    </div>
  );
}

function Member({ member: { name, role, url, deadMs, cpu } }: { readonly member: NameserviceMember }) {
  return (
    <li>
      {url === null ? <span>{name}</span> : <a href={url}>{name}</a>}
      {deadMs === null ? (
        <span>{ROLES[role]}</span>
      ) : (
        <span class="failure">unreachable for {formatDuration(deadMs)}</span>
      )}
      {deadMs === null && <span class="muted">{cpu !== null && `${Math.round(100 * cpu)}\u00a0% CPU`}</span>}
    </li>
  );
}

function rate(value: number): string {
  return formatCompactCount(Math.round(value));
}
