import type { LocatedBlocksProto } from '@rfs/protocol/messages';
import type { DatanodeChooser, RedirectDatanode } from './options.js';

/** A redirect keeps the scheme, so only one of the two ports counts. */
export type DatanodeHttpPortField = 'infoPort' | 'infoSecurePort';

/**
 * The datanode to which a client is redirected, other than those that it excludes (excludedatanodes: host or
 * host:port).
 *
 * A client, Hadoop's too, only knows the HTTP port of the redirect, and Apache's namenode never finds a datanode by
 * this port. In rfs, a datanode that is excluded by its HTTP port is used last: only if the client excludes all others
 * too.
 */
export function chooseRedirectDatanode(
  datanodes: DatanodeChooser,
  clientAddress: string,
  blocks: LocatedBlocksProto | undefined,
  excluded: string | undefined,
  port: DatanodeHttpPortField,
): RedirectDatanode | undefined {
  const names = new Set(excluded?.split(',').map((name) => name.trim()));
  const isNamed = ({ hostName, ipAddress }: RedirectDatanode, suffix: string): boolean =>
    names.has(hostName + suffix) || names.has(ipAddress + suffix);
  const isAllowed = (node: RedirectDatanode) =>
    node[port] > 0 && !isNamed(node, '') && !isNamed(node, `:${node.transferPort}`);
  const isUntried = (node: RedirectDatanode) => isAllowed(node) && !isNamed(node, `:${node[port]}`);
  const locations = blocks?.blocks[0]?.locs.map(({ id }) => id.datanodeUuid) ?? [];
  return datanodes.choose(clientAddress, locations, isUntried) ?? datanodes.choose(clientAddress, locations, isAllowed);
}
