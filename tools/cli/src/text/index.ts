export { binaryPrefix, javaDate } from '@rfs/base/java-text';
export { ageText } from './age.js';
export { formatSize, humanSize } from './size.js';
export { tableLines } from './table.js';
export { widthOf } from './width.js';
