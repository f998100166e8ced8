export { StoredBlocks } from './stored-blocks.js';
