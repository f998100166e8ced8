export { createBenchDirectory } from './bench-directory.js';
export {
  addBlockCall,
  completeFileCall,
  createFileCall,
  deleteCall,
  getBlockLocationsCall,
  getFileInfoCall,
  getListingCall,
  mkdirsCall,
  renameCall,
} from './calls.js';
export { clearDirectoryAndAwaitDeletion, FAST_DELETION_SETTINGS } from './clear-directory.js';
export { type ConcurrentLatencyResult, measureClientLatencyDuring } from './concurrent-latency.js';
export { FileTree } from './file-tree.js';
export { makeFilesWithBlocks } from './files-with-blocks.js';
export {
  acceptAnyReply,
  expectFileStatusReply,
  expectListingReply,
  expectLocationsReply,
  expectTrueReply,
} from './reply-checks.js';
