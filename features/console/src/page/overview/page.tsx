import type { ComponentChildren } from 'preact';
import { type Overview, overview } from '../api/index.js';
import { ClusterCharts } from '../charts/index.js';
import {
  clusterState,
  counted,
  countText,
  durationText,
  raftGroupSummary,
  SpaceShares,
  sizeText,
} from '../parts/index.js';
import { RecentEvents } from '../timeline/index.js';
import { StateSentence } from './sentence.jsx';

const YEAR_MS = 365 * 86_400_000;

/** The start page: the cluster's current state and its history. */
export function OverviewPage() {
  const now = overview.value;
  if (now === undefined) return <p class="empty">Loading…</p>;
  const state = clusterState.value ?? now.state;
  const isOk = now.state.level === 'ok';
  const events = <RecentEvents key="events" limit={5} />;
  return (
    <div class="overview">
      <StateSentence state={state} tolerance={state === now.state ? now.tolerance.text : undefined} />
      <Numbers now={now} />
      {!isOk && events}
      {now.capacity.totalBytes > 0 && <ClusterCharts key="charts" />}
      {isOk && events}
      <p class="muted footnote">
        {now.clusterId} · rfs {now.release}, compatible with HDFS {now.version}
      </p>
    </div>
  );
}

function Numbers({ now }: { readonly now: Overview }) {
  const { counts, capacity, deleted, forecast, saved, store, backups, policies, blocksKnown, healing } = now;
  const { live, stale, dead } = counts.datanodes;
  return (
    <section class="numbers" aria-label="Summary">
      <a href="/space/" class="capacity">
        <h3>Capacity</h3>
        <strong>{sizeText(capacity.remainingBytes)}</strong> free of {sizeText(capacity.totalBytes)}
        <SpaceShares {...capacity} deletedBytes={deleted.spaceBytes} />
        {saved.compressionBytes + saved.dedupBytes > 0 && (
          <p class="muted">
            Compression saves {sizeText(saved.compressionBytes)}, and deduplication {sizeText(saved.dedupBytes)}.
          </p>
        )}
        {capacity.totalBytes > 0 && <p class="muted">{forecastText(forecast)}</p>}
      </a>
      <NamenodesFigure now={now} />
      <Figure
        name="Datanodes"
        href="/datanodes"
        value={stale + dead === 0 ? countText(live) : `${countText(live - stale)} of ${countText(live + dead)}`}
      >
        {datanodesText(counts.datanodes)}
      </Figure>
      <Figure name="Files" href="/files/" value={countText(counts.files)}>
        {counted(counts.directories, 'directory', 'directories')}
      </Figure>
      <Figure name="Blocks" href="/problems" value={countText(counts.blocks)}>
        {blocksText(counts, blocksKnown, healing !== null)}
      </Figure>
      <Figure
        name={now.nameservice === null ? 'Open files' : `Open files in ${now.nameservice}`}
        href="/changes"
        value={countText(counts.openFiles)}
      >
        {counted(counts.writers, 'lease holder')}
      </Figure>
      {backups && (
        <Figure name="Last backup" href="/admin" value={backups.ageMs === null ? 'none' : durationText(backups.ageMs)}>
          {backups.ageMs !== null && 'ago, '}in {backups.directory}
        </Figure>
      )}
      {policies && (
        <Figure name="Access policies" href="/files" value={countText(policies.count)}>
          version {policies.version}, confirmed {durationText(policies.ageMs)} ago
        </Figure>
      )}
      {store && (
        <Figure
          name="Remote store latency"
          href="/admin"
          value={store.available ? `${store.readMs} ms` : 'unavailable'}
        >
          {store.cacheHitPercent}% cache hits, {counted(store.checkpointLag, 'change')} behind
        </Figure>
      )}
    </section>
  );
}

function NamenodesFigure({ now }: { readonly now: Overview }) {
  const { namenodes: members, nameservice } = now;
  const namenodes = members.filter(({ role }) => role === 'namenode').length;
  const live = members.filter(({ state }) => state === 'active' || state === 'standby').length;
  return (
    <Figure
      name={nameservice === null ? 'Namenodes' : `Namenodes of ${nameservice}`}
      href="/namenodes"
      value={live === namenodes ? `${live}` : `${live} of ${namenodes}`}
    >
      {members.length > namenodes && `and ${counted(members.length - namenodes, 'journal node')}, `}
      {raftGroupSummary(now)}
    </Figure>
  );
}

function forecastText(forecast: Overview['forecast']): string {
  if (forecast === null) return 'The usage history is still too short for a forecast.';
  const { bytesPerDay, basisMs, fullInMs } = forecast;
  if (fullInMs === null) return `The data has not grown in the last ${durationText(basisMs)}.`;
  const when = fullInMs > YEAR_MS ? 'more than a year' : `about ${durationText(fullInMs)}`;
  return `Full in ${when}, at the growth rate of ${sizeText(bytesPerDay)} per day over the last ${durationText(basisMs)}.`;
}

function datanodesText({ live, stale, dead }: Overview['counts']['datanodes']): string {
  if (live + dead === 0) return 'none registered';
  const absent = [stale > 0 && `${countText(stale)} stale`, dead > 0 && `${countText(dead)} dead`];
  return absent.filter(Boolean).join(', ') || 'all live';
}

function blocksText(
  { blocksMissing, blocksUnderReplicated }: Overview['counts'],
  known: boolean,
  isRepairing: boolean,
): string {
  if (blocksMissing > 0) return `${countText(blocksMissing)} missing`;
  if (!known) return 'state unknown';
  if (blocksUnderReplicated > 0) return `${countText(blocksUnderReplicated)} under-replicated`;
  // As in HDFS, a block whose copies are all scheduled does not count as under-replicated.
  return isRepairing ? 're-replication in progress' : 'fully replicated';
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
