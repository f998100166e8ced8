export { binaryPrefix } from './binary-prefix.js';
export { javaDate } from './dates.js';
export { JavaNumber, javaDouble, javaFloat } from './numbers.js';
export { type JavaPattern, javaPattern } from './pattern.js';
export { formatProperties, parseProperties } from './properties.js';
export { trashCheckpointName, trashCheckpointTime } from './trash-checkpoints.js';
