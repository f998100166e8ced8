import type { Clock } from '@rfs/base/env';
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
  const left = [...new Set(datanodes.map(({ id }) => id.ipAddr))];
  const names = new Map<string, string>();
  const work = async (): Promise<void> => {
    for (let address = left.pop(); address !== undefined; address = left.pop())
      names.set(address, await lookUp(address));
  };
  await new Promise<unknown>((resolve, reject) => {
    const timer = clock.setTimer(TIMEOUT_MS, () => resolve(left.splice(0)));
    Promise.all(Array.from({ length: CONCURRENT_LOOKUPS }, work))
      .finally(() => timer.cancel())
      .then(resolve, reject);
  });
  return (address) => names.get(address) ?? address;
}
