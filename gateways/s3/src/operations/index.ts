export { corsHeaders, handleCorsPreflight } from './cors.js';
export { FIELD_RULES_BY_OPERATION, type OperationName, SUPPORTED_FIELD_RULE } from './request-fields.js';
export { routeOf } from './routes.js';
