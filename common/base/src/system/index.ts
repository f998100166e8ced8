export { systemClock } from './clock.js';
export { compiledFunctions } from './compiled.js';
export { canDuplicate, duplicate, sendFile } from './descriptors.js';
export { seededRandom, systemRandom } from './random.js';
export { VirtualClock } from './virtual-clock.js';
