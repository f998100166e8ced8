import { type Address, formatAddress, parseAddress } from '@rfs/base/address';
import type { Network } from '@rfs/base/network';

/** Finds the numeric address of a host; undefined when there is none now. */
export type HostResolver = (host: string) => Promise<string | undefined>;

export function hostResolverOf(network: Network): HostResolver {
  return async (host) => (await network.resolve(host).catch(() => []))[0];
}

/**
 * Discovers namenodes that are missing from this datanode's configuration because they were added or have moved.
 * Without block reports from all datanodes, such a namenode would stay in safe mode once it became the leader. A
 * multihomed namenode may be discovered although it is configured at another address (BlockPoolService.reporterTo).
 * @param found called once for each discovered namenode
 * @returns a function to call with the host:port of all namenodes, whenever a namenode lists them
 */
export function discoverUnlistedNamenodes(
  listed: readonly Address[],
  resolve: HostResolver,
  found: (address: Address) => void,
): (announced: readonly string[]) => void {
  const known = new Set(listed.map(formatAddress));
  const examine = async (text: string, { host, port }: Address): Promise<void> => {
    const numeric = await resolve(host);
    // The configuration may have another name for the same namenode.
    const others = await Promise.all(listed.filter((other) => other.port === port).map((other) => resolve(other.host)));
    if (numeric === undefined) known.delete(text);
    else if (!others.includes(numeric)) found({ host, port });
  };
  return (announced) => {
    for (const text of announced) {
      const address = known.has(text) ? undefined : parseAddress(text);
      if (address === undefined) continue;
      known.add(text);
      void examine(text, address);
    }
  };
}
