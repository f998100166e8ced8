import type { RfsSilentDatanodeProto } from '@rfs/protocol/messages';
import type { BlockManagerConfig } from '../config.js';
import type { StorageType } from '../types.js';
import type { Topology } from './topology.js';

/** The list is in every heartbeat response. Pipelines and recoveries keep their timeouts for further datanodes. */
const MAX_LISTED = 64;
/** An alternative must have room for a block of the default size. */
const BLOCK_BYTES = 128 << 20;

/** Lists the silent datanodes. An alternative is counted only for the scarcest storage type of each. */
export function listSilentDatanodes(topology: Topology, config: BlockManagerConfig): RfsSilentDatanodeProto[] {
  const alternativesFor = (type: StorageType): number =>
    topology.writable(type, BLOCK_BYTES * config.minBlocksForWrite).all.length - topology.silent.size;
  return [...topology.silent].slice(0, MAX_LISTED).map(({ uuid, storages }) => {
    const most = topology.writesAvoidSilent(config) ? topology.datanodes.length : 0;
    const alternatives = storages.reduce((least, { type }) => Math.min(least, alternativesFor(type)), most);
    return { datanodeUuid: uuid, alternatives: Math.max(0, alternatives) };
  });
}
