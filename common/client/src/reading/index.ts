export { BlockReader } from './block-reader.js';
export { DatanodeConnections } from './connections.js';
export type { ExpectedFile } from './file-blocks.js';
export { DfsInputStream } from './input-stream.js';
export { internalBlocksOf } from './internal-blocks.js';
export type { LocalReplicas } from './local-replicas.js';
export { checkParity, type ParityResult } from './parity-check.js';
export { StripeReader, type StripeReaderOptions } from './stripe-reader.js';
export type { DatanodeCaller } from './visible-length.js';
