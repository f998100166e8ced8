import type { ComponentChildren } from 'preact';
import { type ClusterOverview, liveOverview } from '../api/index.js';
import { ClusterCharts } from '../charts/index.js';
import {
  CapacityBreakdown,
  clusterHealth,
  formatBytes,
  formatCount,
  formatCountWithNoun,
  formatDuration,
  raftGroupSummary,
} from '../shared/index.js';
import { RecentEvents } from '../timeline/index.js';
import { ClusterStatusBanner } from './status-message.jsx';

const YEAR_MS = 365 * 86_400_000;

/** The start page: the cluster's current state and its history. */
export function OverviewPage() {
  const now = liveOverview.value;
  if (now === undefined) return <p class="empty">Loading…</p>;
  const state = clusterHealth.value ?? now.state;
  const isOk = now.state.level === 'ok';
  const events = <RecentEvents key="events" limit={5} />;
  return (
    <div class="overview">
      <ClusterStatusBanner state={state} tolerance={state === now.state ? now.tolerance.text : undefined} />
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

function Numbers({ now }: { readonly now: ClusterOverview }) {
  const { counts, capacity, deleted, forecast, saved, store, backups, policies, blocksKnown, healing } = now;
  const { live, stale, dead } = counts.datanodes;
  return (
    <section class="numbers" aria-label="Summary">
      <a href="/space/" class="capacity">
        <h3>Capacity</h3>
        <strong>{formatBytes(capacity.remainingBytes)}</strong> free of {formatBytes(capacity.totalBytes)}
        <CapacityBreakdown {...capacity} deletedBytes={deleted.spaceBytes} />
        {saved.compressionBytes + saved.dedupBytes > 0 && (
          <p class="muted">
            Compression saves {formatBytes(saved.compressionBytes)}, and deduplication {formatBytes(saved.dedupBytes)}.
          </p>
        )}
        {capacity.totalBytes > 0 && <p class="muted">{forecastText(forecast)}</p>}
      </a>
      <NamenodesFigure now={now} />
      <Figure
        name="Datanodes"
        href="/datanodes"
        value={stale + dead === 0 ? formatCount(live) : `${formatCount(live - stale)} of ${formatCount(live + dead)}`}
      >
        {datanodesText(counts.datanodes)}
      </Figure>
      <Figure name="Files" href="/files/" value={formatCount(counts.files)}>
        {formatCountWithNoun(counts.directories, 'directory', 'directories')}
      </Figure>
      <Figure name="Blocks" href="/problems" value={formatCount(counts.blocks)}>
        {blocksText(counts, blocksKnown, healing !== null)}
      </Figure>
      <Figure
        name={now.nameservice === null ? 'Open files' : `Open files in ${now.nameservice}`}
        href="/changes"
        value={formatCount(counts.openFiles)}
      >
        {formatCountWithNoun(counts.writers, 'lease holder')}
      </Figure>
      {backups && (
        <Figure
          name="Last backup"
          href="/admin"
          value={backups.ageMs === null ? 'none' : formatDuration(backups.ageMs)}
        >
          {backups.ageMs !== null && 'ago, '}in {backups.directory}
        </Figure>
      )}
      {policies && (
        <Figure name="Access policies" href="/files" value={formatCount(policies.count)}>
          version {policies.version}, confirmed {formatDuration(policies.ageMs)} ago
        </Figure>
      )}
      {store && (
        <Figure
          name="Remote store latency"
          href="/admin"
          value={store.available ? `${store.readMs} ms` : 'unavailable'}
        >
          {store.cacheHitPercent}% cache hits, {formatCountWithNoun(store.checkpointLag, 'change')} behind
        </Figure>
      )}
    </section>
  );
}

function NamenodesFigure({ now }: { readonly now: ClusterOverview }) {
  const { namenodes: members, nameservice } = now;
  const namenodes = members.filter(({ role }) => role === 'namenode').length;
  const live = members.filter(({ state }) => state === 'active' || state === 'standby').length;
  return (
    <Figure
      name={nameservice === null ? 'Namenodes' : `Namenodes of ${nameservice}`}
      href="/namenodes"
      value={live === namenodes ? `${live}` : `${live} of ${namenodes}`}
    >
      {members.length > namenodes && `and ${formatCountWithNoun(members.length - namenodes, 'journal node')}, `}
      {raftGroupSummary(now)}
    </Figure>
  );
}

function forecastText(forecast: ClusterOverview['forecast']): string {
  if (forecast === null) return 'The usage history is still too short for a forecast.';
  const { bytesPerDay, basisMs, fullInMs } = forecast;
  if (fullInMs === null) return `The data has not grown in the last ${formatDuration(basisMs)}.`;
  const when = fullInMs > YEAR_MS ? 'more than a year' : `about ${formatDuration(fullInMs)}`;
  return `Full in ${when}, at the growth rate of ${formatBytes(bytesPerDay)} per day over the last ${formatDuration(basisMs)}.`;
}

function datanodesText({ live, stale, dead }: ClusterOverview['counts']['datanodes']): string {
  if (live + dead === 0) return 'none registered';
  const absent = [stale > 0 && `${formatCount(stale)} stale`, dead > 0 && `${formatCount(dead)} dead`];
  return absent.filter(Boolean).join(', ') || 'all live';
}

function blocksText(
  { blocksMissing, blocksUnderReplicated }: ClusterOverview['counts'],
  known: boolean,
  isRepairing: boolean,
): string {
  if (blocksMissing > 0) return `${formatCount(blocksMissing)} missing`;
  if (!known) return 'state unknown';
  if (blocksUnderReplicated > 0) return `${formatCount(blocksUnderReplicated)} under-replicated`;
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
