import type { StoreReader } from '@rfs/base/store';
import { ROW_CHECKSUM_BYTES } from '@rfs/namenode/store';
import { raftMemberInternalsOf, replicatorInternalsOf } from '../members/internals.js';
import type { SimMember, VolatileMemberState } from '../world/types.js';

/** Uses rows without comparing their checksums. */
export function skipRowChecksumsBug({ running }: SimMember): void {
  if (running?.verified === undefined) return;
  const { reader } = running.verified as unknown as { reader: StoreReader };
  reader.get = (key) => running.store.get(key)?.subarray(0, -ROW_CHECKSUM_BYTES);
}

/** Ignores the digests of the other namenodes. */
export function skipDigestComparisonBug({ running }: SimMember): void {
  const { integrity } = running as VolatileMemberState;
  const onReport = integrity.onReport.bind(integrity);
  integrity.onReport = (report) => onReport({ ...report, digests: [] });
}

/** Keeps serving and leading with a state that it knows to be damaged. */
export function serveDamagedStateBug({ running }: SimMember): void {
  Object.defineProperty((running as VolatileMemberState).replicator, 'isWithdrawn', { value: false });
}

/** Takes a broken last write for one that was never acknowledged, and votes at once. */
export function ignoreLostWriteBug({ running }: SimMember): void {
  const { core } = replicatorInternalsOf((running as VolatileMemberState).replicator);
  if (core !== undefined) Object.assign(raftMemberInternalsOf(core), { recovery: undefined });
}

/** Drops unreadable entries as soon as they are applied, although a power loss may leave an older store. */
export function dropUnsyncedDamageBug({ running }: SimMember): void {
  const { replicator } = running as VolatileMemberState;
  Object.defineProperty(replicator.retention, 'durableIndex', {
    configurable: true,
    get: () => replicator.appliedIndex,
  });
}

/** Sends only entries of the log, which begins after the damage. */
export function hideEntriesBeforeDamageBug({ running }: SimMember): void {
  const { journal } = replicatorInternalsOf((running as VolatileMemberState).replicator);
  const readCommitted = journal.readCommitted.bind(journal);
  journal.readCommitted = (range) => ({
    ...readCommitted(range),
    ...(range.firstIndex < journal.firstIndex && { entries: [] }),
  });
}
