/**
 * How far the block map can rely on the full reports of a storage:
 * - `awaited`: there was no report since the datanode registered
 * - `unverified`: the last report came from a saved replica map that the datanode has not yet compared with the disk.
 *   Clients read these replicas
 * - `stale`: there was a verified report, but replicas may since have been removed or changed unnoticed
 * - `current`: the block map knows the storage's contents. Only in this state do its replicas justify a deletion
 */
export type ReportTrust = 'awaited' | 'unverified' | 'stale' | 'current';

/**
 * - `reset`: the datanode has registered, or the storage has lost its replicas
 * - `doubt`: another namenode may have ordered deletions, or a message of the storage was dropped
 * - `unverifiedReport`, `earlyReport`, `freshReport`: a full report was processed. An early one may predate the last
 *   change of leader
 */
export type ReportEvent = 'reset' | 'doubt' | 'unverifiedReport' | 'earlyReport' | 'freshReport';

const FROM_ANY = { reset: 'awaited', unverifiedReport: 'unverified', freshReport: 'current' } as const;

/** The state after each event. A datanode decides the order of the events, so each of them is valid in each state. */
export const REPORT_TRANSITIONS: Readonly<Record<ReportTrust, Readonly<Record<ReportEvent, ReportTrust>>>> = {
  awaited: { ...FROM_ANY, doubt: 'awaited', earlyReport: 'stale' },
  unverified: { ...FROM_ANY, doubt: 'unverified', earlyReport: 'stale' },
  stale: { ...FROM_ANY, doubt: 'stale', earlyReport: 'stale' },
  current: { ...FROM_ANY, doubt: 'stale', earlyReport: 'current' },
};
