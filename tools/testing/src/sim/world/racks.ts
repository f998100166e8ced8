import { seededRandom } from '@rfs/base/system';
import type { SimOptions } from '../options.js';

const MAX_RACKS = 4;
const HOSTS = 50;

/** The host name of the datanode with this number. */
export function simDatanodeHostName(number: number): string {
  return `host${number}`;
}

/** The rack path of each host name. The first hosts get a rack each, and the others a random one, so sizes differ. */
export function drawRacks({ seed, racks }: SimOptions): ReadonlyMap<string, string> {
  const random = seededRandom(`${seed} racks`);
  const count = racks ?? 1 + random.below(MAX_RACKS);
  const rackOf = (number: number): string => `/rack${number < count ? number : random.below(count)}`;
  return new Map(Array.from({ length: HOSTS }, (_, number) => [simDatanodeHostName(number), rackOf(number)]));
}
