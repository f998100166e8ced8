export { binaryPrefix, javaDate } from '@rfs/base/java-text';
export { tableLines } from './table.js';
export { widthOf } from './width.js';
