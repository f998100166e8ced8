export { storedBlocks } from './stored-blocks.js';
