export { MAX_XML_BYTES } from './call.js';
export { corsHeaders, handleCorsPreflight } from './cors.js';
export { FIELD_RULES_BY_OPERATION, type OperationName, SUPPORTED_FIELD_RULE } from './request-fields.js';
export { routeOf, S3_ROUTES } from './routes.js';
