// Overlaps the copies of many files.

export { CONCURRENT_COPIES, CopySlots } from './copy-slots.js';
