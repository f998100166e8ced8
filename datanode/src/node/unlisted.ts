import { type Address, formatAddress, parseAddress } from '@rfs/base/address';
import { resolveUncached } from '@rfs/base/network';

/** Finds the numeric address of a host; undefined when there is none now. */
export type Resolve = (host: string) => Promise<string | undefined>;

export const resolveHost: Resolve = async (host) => {
  const found = await resolveUncached(host).catch(() => []);
  return found[0];
};

/**
 * Finds namenodes that the settings of this datanode do not list, because they were added or have moved to another
 * machine. A namenode without the reports of all datanodes would stay in safe mode as soon as it leads. In a machine with
 * several networks, a namenode may be found that the settings list at another address (BlockPoolService.reporterTo).
 * @param found gets each of them once
 * @returns takes host:port of all namenodes, as often as they are told
 */
export function unlistedNamenodes(
  listed: readonly Address[],
  resolve: Resolve,
  found: (address: Address) => void,
): (told: readonly string[]) => void {
  const known = new Set(listed.map(formatAddress));
  const examine = async (text: string, { host, port }: Address): Promise<void> => {
    const numeric = await resolve(host);
    // The settings may have another name for the same namenode.
    const others = await Promise.all(listed.filter((other) => other.port === port).map((other) => resolve(other.host)));
    if (numeric === undefined) known.delete(text);
    else if (!others.includes(numeric)) found({ host, port });
  };
  return (told) => {
    for (const text of told) {
      const address = known.has(text) ? undefined : parseAddress(text);
      if (address === undefined) continue;
      known.add(text);
      void examine(text, address);
    }
  };
}
