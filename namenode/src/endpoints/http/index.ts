export { callQueueBeans } from './call-queue-beans.js';
export { type FsckEndpointOptions, fsckEndpoint } from './fsck-endpoint.js';
export { confAndTopologyPages } from './hadoop-pages.js';
export type {
  AccessPolicyStatus,
  BackupStatus,
  DatanodeStatusSnapshot,
  NamenodeRole,
  NamenodeStatusSnapshot,
  NamenodeStatusView,
} from './namenode-view.js';
export { COMMON_HTTP_RESPONSE_HEADERS, type HttpOptions, openNamenodeHttpPort } from './server.js';
export { StateMachineStatusView, type StateMachineStatusViewOptions } from './state-machine-view.js';
export type { TopCallsReportReader } from './top-users.js';
