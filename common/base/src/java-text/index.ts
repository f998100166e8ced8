export { formatWithBinaryPrefix } from './binary-prefix.js';
export { formatJavaDate } from './dates.js';
export { JavaFormattedNumber, javaDouble, javaFloat } from './numbers.js';
export { compileJavaPattern, type JavaPattern } from './pattern.js';
export { formatProperties, parseProperties } from './properties.js';
export { trashCheckpointName, trashCheckpointTime } from './trash-checkpoints.js';
