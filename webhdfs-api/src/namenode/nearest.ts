import type { LocatedBlocksProto } from '@rfs/protocol/messages';
import type { DatanodeDirectory, WebDatanode } from './options.js';

/** A redirect keeps the scheme, so only one of the two ports counts. */
export type WebPort = 'infoPort' | 'infoSecurePort';

/**
 * The datanode to which a client is redirected, other than those that it excludes (excludedatanodes: host or
 * host:port).
 *
 * A client, Hadoop's too, only knows the HTTP port of the redirect, and Apache's namenode never finds a datanode by
 * this port. In rfs, a datanode that is excluded by its HTTP port is used last: only if the client excludes all others
 * too.
 */
export function nearest(
  datanodes: DatanodeDirectory,
  clientAddress: string,
  blocks: LocatedBlocksProto | undefined,
  excluded: string | undefined,
  port: WebPort,
): WebDatanode | undefined {
  const names = new Set(excluded?.split(',').map((name) => name.trim()));
  const isNamed = ({ hostName, ipAddress }: WebDatanode, suffix: string): boolean =>
    names.has(hostName + suffix) || names.has(ipAddress + suffix);
  const isAllowed = (node: WebDatanode) =>
    node[port] > 0 && !isNamed(node, '') && !isNamed(node, `:${node.transferPort}`);
  const isUntried = (node: WebDatanode) => isAllowed(node) && !isNamed(node, `:${node[port]}`);
  const holders = blocks?.blocks[0]?.locs.map(({ id }) => id.datanodeUuid) ?? [];
  return datanodes.choose(clientAddress, holders, isUntried) ?? datanodes.choose(clientAddress, holders, isAllowed);
}
