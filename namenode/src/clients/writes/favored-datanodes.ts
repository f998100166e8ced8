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
function named({ datanodes, clients }: BlockManager, name: string, port: number): Datanode | undefined {
  const host = name === 'localhost' && datanodes.onHost('127.0.0.1').length > 0 ? '127.0.0.1' : name;
  const alive = datanodes.onHost(host).filter((datanode) => datanode.alive);
  if (alive.length === 0) return undefined;
  return alive.find(({ registration }) => registration.xferPort === port) ?? clients.locate(host, 'write').datanode;
}
