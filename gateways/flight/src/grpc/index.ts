export { type GrpcCall, type GrpcMethod, grpcHandler } from './calls.js';
export { beginResponse, endResponse, statusTrailers } from './response.js';
export { GrpcServer } from './server.js';
