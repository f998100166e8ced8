import { forEachConcurrently } from '@rfs/base/collections';
import { type Clock, pause } from '@rfs/base/env';
import { reverseLookup } from '@rfs/base/network';
import { systemClock } from '@rfs/base/system';
import type { DatanodeInfoProto } from '@rfs/protocol/messages';

/** libuv runs lookups on half of its threads, whose number bin/rfs.js sets. */
const CONCURRENT_LOOKUPS = 32;
/** The time limit of all lookups together. */
const TIMEOUT_MS = 5000;

/**
 * Looks up the host names of datanodes concurrently.
 * @returns a function from an address to its name, or to the address itself if no name was found in time
 */
export async function lookUpHostNames(
  datanodes: readonly DatanodeInfoProto[],
  lookUp = reverseLookup,
  clock: Clock = systemClock,
): Promise<(address: string) => string> {
  const addresses = new Set(datanodes.map(({ id }) => id.ipAddr));
  const names = new Map<string, string>();
  const end = new AbortController();
  const lookups = forEachConcurrently(addresses, CONCURRENT_LOOKUPS, async (address) => {
    if (!end.signal.aborted) names.set(address, await lookUp(address));
  });
  await Promise.race([lookups, pause(clock, TIMEOUT_MS, end.signal)]).finally(() => end.abort());
  return (address) => names.get(address) ?? address;
}
