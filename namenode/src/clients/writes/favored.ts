import { parseAddress } from '@rfs/base/address';
import type { BlockManager, Datanode } from '../../blocks/index.js';

/** At most this many preferences are used, because a block never has more replicas. */
const MAX_PREFERENCES = 512;

/**
 * The datanodes that a client prefers for its blocks, the most preferred first. It names them as "host:port" with their
 * data port (DatanodeManager.getDatanodeDescriptor). If no datanode has that port, any datanode of the host is used.
 */
export function favoredDatanodes(blocks: BlockManager, names: readonly string[]): Datanode[] {
  const found: Datanode[] = [];
  for (const name of names.slice(0, MAX_PREFERENCES)) {
    const address = parseAddress(name) ?? parseAddress(name, 0);
    const datanode = address && named(blocks, address.host, address.port);
    if (datanode !== undefined && !found.includes(datanode)) found.push(datanode);
  }
  return found;
}

/** Looks up a name among those that datanodes have reported themselves, because a name server may be slow. */
function named({ datanodes }: BlockManager, host: string, port: number): Datanode | undefined {
  const ip = host === 'localhost' ? '127.0.0.1' : host;
  const near = datanodes.atAddress(ip, port) ?? datanodes.onHost(ip);
  if (near !== undefined) return near;
  let other: Datanode | undefined;
  for (const datanode of datanodes.all()) {
    const { hostName, xferPort } = datanode.registration;
    if (hostName !== host) continue;
    if (xferPort === port) return datanode;
    other ??= datanode;
  }
  return other;
}
