import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { connection, type Overview, outdated, overview } from '../api/index.js';
import { counted, countText, LeaderNote, later, MemberList, sizeText } from '../parts/index.js';
import { type Range, useHistory } from './history.js';
import { StateSentence } from './sentence.jsx';

/** The code that draws comes while the measurements are asked for. */
const Charts = later(async () => (await import('./charts.jsx')).Charts);

/** The first page: how the cluster is, and how it has been. */
export function OverviewPage() {
  const now = overview.value;
  if (now === undefined) return <p class="empty">Asking the namenode…</p>;
  const allWell = now.namenodes.every(({ state }) => state !== 'unreachable') && now.leader !== null;
  const members = (
    <section key="namenodes" aria-labelledby="namenodes-title">
      <h2 id="namenodes-title">Namenodes</h2>
      <MemberList members={now.namenodes} leader={now.leader} />
    </section>
  );
  return (
    <div class="overview">
      <StateSentence state={outdated.value || connection.value?.none ? silence(now.atMs) : now.state} />
      <Numbers now={now} />
      {allWell ? undefined : members}
      {now.capacity.totalBytes > 0 && <OverTime key="charts" />}
      {allWell ? members : undefined}
      <p class="muted footnote">
        {now.clusterId} · version {now.version}
      </p>
    </div>
  );
}

/** What stands in place of the last state when no updates arrive. It must not look as if all were well. */
function silence(lastMs: number): Overview['state'] {
  const [level, text] = connection.value?.none
    ? (['danger', 'No namenode answers, so nobody can read or change files.'] as const)
    : (['warning', 'The state of the cluster is not known: this page gets no updates.'] as const);
  const old = 'What you see below is from {since}.';
  return {
    level,
    text,
    sentences: [
      { kind: 'silence', level, text, sinceMs: null },
      { kind: 'old', level: 'warning', text: old, sinceMs: lastMs },
    ],
    next: null,
  };
}

function Numbers({ now: { counts, capacity, saved, store, blocksKnown } }: { readonly now: Overview }) {
  const { live, stale, dead } = counts.datanodes;
  const share = (bytes: number) => (capacity.totalBytes === 0 ? 0 : (100 * bytes) / capacity.totalBytes);
  return (
    <section class="numbers" aria-label="Numbers">
      <a href="/space/" class="capacity">
        <h3>Space</h3>
        <strong>{sizeText(capacity.usedBytes)}</strong> of {sizeText(capacity.totalBytes)}
        <svg viewBox="0 0 100 4" preserveAspectRatio="none" aria-hidden="true">
          <rect class="used" width={share(capacity.usedBytes)} height="4" />
          <rect class="other" x={share(capacity.usedBytes)} width={share(capacity.otherBytes)} height="4" />
        </svg>
        <span class="muted">{sizeText(capacity.remainingBytes)} free</span>
      </a>
      {saved.compressionBytes + saved.dedupBytes > 0 && (
        <Figure name="Saved" href="/space/" value={sizeText(saved.compressionBytes + saved.dedupBytes)}>
          {sizeText(saved.compressionBytes)} by compression, {sizeText(saved.dedupBytes)} by deduplication
        </Figure>
      )}
      <Figure
        name="Datanodes"
        href="/datanodes"
        value={stale + dead === 0 ? countText(live) : `${countText(live - stale)} of ${countText(live + dead)}`}
      >
        {datanodesText(counts.datanodes)}
      </Figure>
      <Figure name="Files" href="/files/" value={countText(counts.files)}>
        {countText(counts.directories)} directories
      </Figure>
      <Figure name="Blocks" href="/problems" value={countText(counts.blocks)}>
        {blocksText(counts, blocksKnown)}
      </Figure>
      <Figure name="Being written" href="/problems" value={countText(counts.openFiles)}>
        by {countText(counts.writers)} {counts.writers === 1 ? 'client' : 'clients'}
      </Figure>
      {store && (
        <Figure name="Store" href="/admin" value={store.available ? `${store.readMs} ms` : 'away'}>
          {store.cacheHitPercent}% cache hits, {counted(store.checkpointLag, 'change')} behind
        </Figure>
      )}
    </section>
  );
}

function datanodesText({ live, stale, dead }: Overview['counts']['datanodes']): string {
  if (live + dead === 0) return 'none yet';
  const absent = [stale > 0 && `${countText(stale)} stale`, dead > 0 && `${countText(dead)} dead`];
  return absent.filter(Boolean).join(', ') || 'all there';
}

function blocksText({ blocksMissing, blocksUnderReplicated }: Overview['counts'], known: boolean): string {
  if (blocksMissing > 0) return `${countText(blocksMissing)} without a replica`;
  if (!known) return 'state not known';
  return blocksUnderReplicated === 0 ? 'all copied' : `${countText(blocksUnderReplicated)} to be copied`;
}

interface FigureProps {
  readonly name: string;
  readonly href: string;
  readonly value: string;
  readonly children: ComponentChildren;
}

function Figure({ name, href, value, children }: FigureProps) {
  return (
    <a href={href}>
      <h3>{name}</h3>
      <strong>{value}</strong>
      <span class="muted">{children}</span>
    </a>
  );
}

function OverTime() {
  const [range, setRange] = useState<Range>('hour');
  const data = useHistory(range);
  return (
    <section class="charts" aria-labelledby="charts-title">
      <header>
        <h2 id="charts-title">Over time</h2>
        <div class="switch">
          {(['hour', 'day'] as const).map((each) => (
            <button key={each} type="button" aria-pressed={range === each} onClick={() => setRange(each)}>
              {each === 'hour' ? 'Last hour' : 'Last day'}
            </button>
          ))}
        </div>
      </header>
      <div class="chart-grid">{data !== undefined && <Charts data={data} />}</div>
      <LeaderNote />
    </section>
  );
}
