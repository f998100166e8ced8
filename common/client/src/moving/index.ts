// Moves the data of existing files: between datanodes, between storage types, and between replicas and block groups.

export { NamenodeConnector } from './connector.js';
export { type Conversion, convertFile, deleteOldCopies, needsConversion, usablePolicy } from './convert.js';
export { type FoundFile, filesBelow, inodePath, SYSTEM_DIRECTORY } from './files-below.js';
export type { ReplicaMove } from './replace-block.js';
export { BlockPinned } from './replace-block.js';
export { completeBlocks, type Replica } from './replicas.js';
