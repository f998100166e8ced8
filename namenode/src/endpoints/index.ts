export type { AdminApi, AdminApiOptions, ApiExtension } from './api/api.js';
export { openAdminApi } from './api/api.js';
export type { HttpCallerOptions } from './api/callers.js';
export { resolveHttpCaller } from './api/callers.js';
export { callServiceAsHttpUser, callVoidServiceMethod } from './api/calls.js';
export { refuseUnsupportedHttpMethods } from './api/endpoint.js';
export { OPENAPI_REFUSAL_RESPONSES, OPENAPI_USER_PARAMETERS, toOpenApiParameters } from './api/openapi.js';
export { listProblemCauses } from './api/overview/causes.js';
export { ClusterStateWatcher } from './api/overview/cluster-state-watcher.js';
export { datanodeName } from './api/overview/datanodes.js';
export { datanodeLabel, formatShortNameList } from './api/overview/message-formatting.js';
export { isDatanodeFull, SEVERITY_RANK } from './api/overview/status-messages.js';
export type { RelayedResponse, SendPeerHttpRequest } from './api/peer-http-client.js';
export { PeerHttpClient } from './api/peer-http-client.js';
export type { ApiRoute } from './api/route.js';
export { API_PATH_PREFIX, defineGetRoute, definePostRoute } from './api/route.js';
export { adminActionResponseSchema } from './api/schemas/admin.js';
export type { DatanodeJson } from './api/schemas/datanodes.js';
export type { FederationStatusJson } from './api/schemas/federation.js';
export type { ProblemCauseJson, TopActivityReport } from './api/schemas/health.js';
export { healthReportSchema } from './api/schemas/health.js';
export type { ClusterOverview, ClusterStatusMessage, StatusSeverity } from './api/schemas/overview.js';
export { severitySchema } from './api/schemas/overview.js';
export {
  absolutePathSchema,
  arraySchema,
  booleanSchema,
  countSchema,
  enumSchema,
  nullableSchema,
  numberSchema,
  requestBodySchema,
  stringSchema,
} from './api/schemas/schema.js';
export type { SlowOperationsReport } from './api/schemas/slow-operations.js';
export type { ConsoleLiveUpdates } from './api/schemas/updates.js';
export { consoleLiveUpdatesSchema, metricsHistorySchema } from './api/schemas/updates.js';
export { parseQueryParameters } from './api/validation.js';
export { registerCallQueueMetrics } from './call-queue-metrics.js';
export { registerFederationMetrics } from './federation-metrics.js';
export type { DatanodeStatusSnapshot, NamenodeStatusSnapshot, NamenodeStatusView } from './http/index.js';
export {
  type AccessPolicyStatus,
  type BackupStatus,
  callQueueBeans,
  confAndTopologyPages,
  fsckEndpoint,
  openNamenodeHttpPort,
  StateMachineStatusView,
} from './http/index.js';
export { NamenodeMetrics } from './metrics.js';
export { NameserviceHttpClient, requestedScopeFingerprint } from './nameservice-http-client.js';
export {
  addClientProtocol,
  addDatanodeProtocol,
  addFederationProtocol,
  addForwardProtocol,
  addHaProtocol,
  addOperatorToolProtocols,
  addRefreshProtocols,
  createLocalSettingsRefresh,
  recordAdminActions,
} from './rpc/index.js';
export { registerRemoteStoreMetrics } from './store-metrics.js';
