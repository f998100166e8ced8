export { type Beside, besideAClient } from './beside.js';
export {
  addBlock,
  complete,
  create,
  getFileInfo,
  listing,
  locations,
  mkdirs,
  remove,
  rename,
} from './calls.js';
export { anyReply, fileStatusReply, listingReply, locationsReply, trueReply } from './checks.js';
export { emptyDirectory, QUICK_DELETIONS } from './empty-directory.js';
export { FileTree } from './file-tree.js';
export { makeFilesWithBlocks } from './files-with-blocks.js';
export { makeHome } from './home.js';
