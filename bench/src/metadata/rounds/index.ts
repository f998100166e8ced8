export { compareInRounds, ROUND_CLI_OPTIONS } from './compare.js';
export { METADATA_OPERATIONS, REPLICAS, WRITE_OPERATIONS } from './operations.js';
