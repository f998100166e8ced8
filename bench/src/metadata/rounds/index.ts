export { compareInRounds, ROUND_OPTIONS } from './compare.js';
export { CHANGES, OPERATIONS, REPLICAS } from './operations.js';
