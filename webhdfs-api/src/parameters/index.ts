export type { JsonSchema, QueryParameterSpec } from './parameter.js';
export { restrictToPattern } from './parameter.js';
export {
  DEFAULT_VALIDATION_PATTERNS,
  datanodeOnlyParameters,
  type HttpMethod,
  OP_PARAMETER_INDEX,
  parameters,
  parametersByMethod,
  type ValidationPatterns,
} from './table.js';
