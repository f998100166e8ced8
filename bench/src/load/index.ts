export { LoadConnection, type ReplyCheck } from './connection.js';
export type { EncodedCalls, RpcCall } from './encode.js';
export { type LoadMeasurement, RpcLoadGenerator, type RpcWorkload, summarizeLatencies } from './load.js';
