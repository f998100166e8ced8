import type { StoreReader } from '@rfs/base/store';
import { CHECKSUM_BYTES } from '@rfs/namenode/store';
import { insideOf, memberOf } from '../members/inside.js';
import type { Running, SimMember } from '../world/types.js';

/** Uses rows without comparing their checksums. */
export function trustRows({ running }: SimMember): void {
  if (running?.verified === undefined) return;
  const { reader } = running.verified as unknown as { reader: StoreReader };
  reader.get = (key) => running.store.get(key)?.subarray(0, -CHECKSUM_BYTES);
}

/** Ignores the digests of the other namenodes. */
export function skipComparison({ running }: SimMember): void {
  const { integrity } = running as Running;
  const onReport = integrity.onReport.bind(integrity);
  integrity.onReport = (report) => onReport({ ...report, digests: [] });
}

/** Keeps serving and leading with a state that it knows to be damaged. */
export function neverWithdraw({ running }: SimMember): void {
  (running as Running).replicator.withdraw = () => {};
}

/** Takes a broken last write for one that was never acknowledged, and votes at once. */
export function ignoreLostWrite({ running }: SimMember): void {
  const { core } = insideOf((running as Running).replicator);
  if (core !== undefined) Object.assign(memberOf(core), { recovery: undefined });
}
