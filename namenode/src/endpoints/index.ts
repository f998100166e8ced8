export { watchCallQueue } from './call-queue-metrics.js';
export { type AskPeer, type ConsoleOptions, openConsole, Pages, type RunBalancer } from './console/index.js';
export { watchFederation } from './federation-metrics.js';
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
export { Nameservices } from './nameservices/index.js';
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
