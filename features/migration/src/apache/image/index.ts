export * from '../../generated/image.js';
export * from './layout.js';
export * from './packing.js';
export { type DirectorySnapshotDiff, ImageReader, type InodeSnapshotDiffs } from './reader.js';
export { ImageWriter } from './writer.js';
