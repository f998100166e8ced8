import type { Random } from '@rfs/base/env';
import type { LocatedBlocksProto } from '@rfs/protocol/messages';
import type { WebDatanode } from './options.js';

/** A redirect keeps the scheme, so only one of the two ports counts. */
export type WebPort = 'infoPort' | 'infoSecurePort';

/**
 * The datanodes to which a client may be redirected, without those that it excludes (excludedatanodes: host or
 * host:port).
 *
 * A client, Hadoop's too, only knows the HTTP port of the redirect, and Apache's namenode never finds a datanode by
 * this port. In rfs, a datanode that is excluded by its HTTP port is used last: only if the client excludes all others
 * too.
 */
export function candidates(live: Iterable<WebDatanode>, excluded: string | undefined, port: WebPort): WebDatanode[] {
  const found = [...live].filter((node) => node[port] > 0);
  if (excluded === undefined) return found;
  const names = new Set(excluded.split(',').map((name) => name.trim()));
  const isNamed = ({ hostName, ipAddress }: WebDatanode, port: number): boolean =>
    names.has(`${hostName}:${port}`) || names.has(`${ipAddress}:${port}`);
  const allowed = found.filter(
    (node) => !names.has(node.hostName) && !names.has(node.ipAddress) && !isNamed(node, node.transferPort),
  );
  const untried = allowed.filter((node) => !isNamed(node, node[port]));
  return untried.length > 0 ? untried : allowed;
}

/**
 * A datanode on the client's own host, even if it does not have the block. Hadoop's client uses the datanode of the
 * first redirect for the whole file. That datanode gets other blocks from their nearest replica.
 */
export function onHost(nodes: readonly WebDatanode[], address: string, random: Random): WebDatanode | undefined {
  return anyOf(
    nodes.filter(({ ipAddress, hostName }) => ipAddress === address || hostName === address),
    random,
  );
}

/** The nearest datanode that has the block. The namenode returns the locations in this order. */
export function holderOf(
  nodes: readonly WebDatanode[],
  blocks: LocatedBlocksProto | undefined,
): WebDatanode | undefined {
  for (const { id } of blocks?.blocks[0]?.locs ?? []) {
    const node = nodes.find(({ uuid }) => uuid === id.datanodeUuid);
    if (node !== undefined) return node;
  }
  return undefined;
}

export function anyOf(nodes: readonly WebDatanode[], random: Random): WebDatanode | undefined {
  return nodes.length < 2 ? nodes[0] : nodes[random.below(nodes.length)];
}
