export { callQueueBeans } from './call-queue-beans.js';
export { type FsckEndpointOptions, fsckEndpoint, type TextOutput } from './fsck-endpoint.js';
export { hadoopPages } from './hadoop-pages.js';
export { MachineView, type MachineViewOptions } from './machine-view.js';
export { COMMON_HEADERS, type HttpOptions, openHttp } from './server.js';
export type { ReadTopReport } from './top-users.js';
export type {
  BackupStatus,
  DatanodeFacts,
  NamenodeRole,
  NamenodeSnapshot,
  NamenodeView,
  PolicyStatus,
} from './view.js';
