export * from '../../generated/image.js';
export * from './layout.js';
export * from './packing.js';
export { type DirectoryDiff, ImageReader, type InodeDiffs } from './reader.js';
export { ImageWriter } from './writer.js';
