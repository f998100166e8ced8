export { RpcClient } from './client/client.js';
export type {
  CallOptions,
  LivenessProbe,
  RpcCallback,
  RpcCaller,
  RpcClientOptions,
  UnresponsiveConnection,
} from './client/options.js';
export { callAsync, ReconnectingRpcClient } from './client/reconnecting.js';
export { Credentials } from './credentials.js';
export { ClusterSecret, NOT_A_MEMBER_EXCEPTION } from './handshake/index.js';
export { RpcClientIdentity } from './identity.js';
export {
  ANY_REQUEST_BYTES,
  DEFAULT_REQUEST_BYTES,
  MAX_WRITER_CHECKS,
  type MessageOf,
  type Protocol,
  protocols,
  type RpcMethodSet,
} from './protocol.js';
export { RelayMainEnd } from './relay/main-end.js';
export { RelayWorkerEnd } from './relay/worker-end.js';
export { type DaemonLogin, logInDaemon, type RpcSecurityDeps, rpcSecurityOptions } from './security.js';
export type { RpcMethodEntry } from './server/call.js';
export { RELAY_TO_MAIN_THREAD, RpcCall } from './server/call.js';
export { type RpcLimits, type RpcServerStats, rpcLimitsFrom, workerRpcLimits } from './server/limits.js';
export { ProtocolTable, type RpcHandlers, withAuthorization } from './server/protocol-table.js';
export { RpcServer, type RpcServerOptions } from './server/server.js';
