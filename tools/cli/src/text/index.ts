export { formatJavaDate, formatWithBinaryPrefix } from '@rfs/base/java-text';
export { formatAge } from './age.js';
export { formatSize, humanSize } from './size.js';
export { formatTableLines } from './table.js';
export { displayWidthOf } from './width.js';
