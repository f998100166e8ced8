export type { AdminApi, AdminApiOptions, ApiExtension } from './api/api.js';
export { openAdminApi } from './api/api.js';
export type { CallerOptions } from './api/callers.js';
export { callerOf } from './api/callers.js';
export { call, callService } from './api/calls.js';
export { done } from './api/contract/admin.js';
export type { Cause } from './api/contract/health.js';
export { health } from './api/contract/health.js';
export type { Level, Overview } from './api/contract/overview.js';
export { level } from './api/contract/overview.js';
export { absolutePath, count, flag, list, number, oneOf, orNull, requestBody, text } from './api/contract/schema.js';
export type { Updates } from './api/contract/updates.js';
export { history, updates } from './api/contract/updates.js';
export { refuseOthers } from './api/endpoint.js';
export { parametersOf, REFUSAL_RESPONSES, USER_PARAMETERS } from './api/openapi.js';
export { causesOf } from './api/overview/causes.js';
export { datanodeName } from './api/overview/datanodes.js';
export { isFull, RANK } from './api/overview/sentences.js';
export { Watcher } from './api/overview/watcher.js';
export { datanodeLabel, named } from './api/overview/words.js';
export type { RelayedResponse, RequestPeer } from './api/peer-endpoints.js';
export { PeerEndpoints } from './api/peer-endpoints.js';
export type { Route } from './api/route.js';
export { API, get, post } from './api/route.js';
export { readQuery } from './api/validation.js';
export { watchCallQueue } from './call-queue-metrics.js';
export { watchFederation } from './federation-metrics.js';
export type { DatanodeFacts, NamenodeSnapshot, NamenodeView } from './http/index.js';
export {
  type BackupStatus,
  callQueueBeans,
  fsckEndpoint,
  hadoopPages,
  MachineView,
  openHttp,
  type PolicyStatus,
} from './http/index.js';
export { NamenodeMetrics } from './metrics.js';
export { Nameservices, requestedPartOf } from './nameservices.js';
export {
  addClientProtocol,
  addDatanodeProtocol,
  addFederationProtocol,
  addForwardProtocol,
  addHaProtocol,
  addRefreshProtocols,
  addServerProtocols,
  localRefresh,
  recordActions,
} from './rpc/index.js';
export { watchRemoteStore } from './store-metrics.js';
