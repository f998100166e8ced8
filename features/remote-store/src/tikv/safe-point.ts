import type { Deadline } from './deadline.js';
import { EMPTY_KEY, type KeyRange } from './keys.js';
import { type LockResolver, throwIfKeyError } from './locks.js';
import { TIMESTAMP_LOGICAL_BITS } from './pd.js';
import type { RegionRouter } from './regions.js';

/** PD expects the garbage collector to register under this service id, with an unlimited TTL. */
const GC_WORKER = { service_id: 'gc_worker', TTL: 2n ** 63n - 1n };
const MAX_LOCKS_PER_CALL = 1024;

/** See `TikvClient.advanceSafePoint`. Each region gets a new deadline, because there may be very many. */
export async function advanceGcSafePoint(
  regions: RegionRouter,
  resolver: LockResolver,
  keepMs: number,
  newDeadline: () => Deadline,
): Promise<void> {
  const { pd } = regions;
  const wanted = (await pd.timestamp(newDeadline())) - (BigInt(keepMs) << TIMESTAMP_LOGICAL_BITS);
  // Backups and change feeds hold the safe point back.
  const services = await pd.call('UpdateServiceGCSafePoint', { ...GC_WORKER, safe_point: wanted }, newDeadline());
  const allowed = services.min_safe_point;
  // The client of another namespace has already advanced it further.
  if (allowed === undefined) return;
  const safePoint = allowed < wanted ? allowed : wanted;
  // Resolve older locks first, because garbage collection may remove the commit records of their transactions.
  let start = EMPTY_KEY;
  do start = await resolveRegion(regions, resolver, start, safePoint, newDeadline());
  while (start.length > 0);
  await pd.call('UpdateGCSafePoint', { safe_point: safePoint }, newDeadline());
}

/** Resolves the locks up to `max_version` from `start_key` to the end of its region, and returns that end. */
async function resolveRegion(
  regions: RegionRouter,
  resolver: LockResolver,
  start_key: Uint8Array,
  max_version: bigint,
  deadline: Deadline,
) {
  const build = ({ end }: KeyRange) => ({ start_key, end_key: end, max_version, limit: MAX_LOCKS_PER_CALL });
  for (let attempt = 0; ; attempt++) {
    const [{ error, locks }, region] = await regions.call('KvScanLock', { at: start_key }, build, deadline);
    throwIfKeyError(error);
    if (locks.length === 0) return region.end;
    await resolver.resolve(locks, deadline);
    await deadline.backOff(attempt, 'an old transaction is still running');
  }
}
