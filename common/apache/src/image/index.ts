export * from '../generated/image.js';
export * from './layout.js';
export * from './packing.js';
export { ImageWriter } from './writer.js';
