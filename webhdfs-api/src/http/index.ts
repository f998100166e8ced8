export { LongBody, PIECE_BYTES } from './long-body.js';
export { type Given, invalid, type Query, QueryValidator } from './query.js';
export {
  BYTES_TYPE,
  failureOf,
  JSON_TYPE,
  jsonHeaders,
  STATE_ID_HEADER,
  sendDenial,
  sendFailure,
  sendText,
  stateIdOf,
} from './respond.js';
export { addRoutes, refuseMethod } from './routes.js';
export { encodePath, isValidName, PREFIX, type Target, targetOf } from './target.js';
export { traced } from './traced.js';
