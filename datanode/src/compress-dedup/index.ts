export { deduplicateReplica } from './deduplicate.js';
export { describeReplicaStorage } from './describe-storage.js';
export { CompressDedupRewriter } from './rewriter.js';
export { setReplicaCompression } from './set-compression.js';
