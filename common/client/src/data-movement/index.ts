// Moves the data of existing files: between datanodes, between storage types, and between replicas and block groups.

export {
  convertFileEcPolicy,
  deleteConversionLeftovers,
  type EcConversionOptions,
  needsEcConversion,
  requireUsableEcPolicy,
} from './ec-conversion.js';
export { NamenodeConnector } from './namenode-connector.js';
export type { ReplicaMove } from './replace-block.js';
export { BlockPinned } from './replace-block.js';
export { fetchCompleteBlocks, type Replica } from './replicas.js';
export { reservedInodePath, SYSTEM_DIRECTORY, type WalkedFile, walkFiles } from './walk-files.js';
