// Clients of the namenodes' HTTP ports, for operations that HDFS's RPC protocol lacks.
export {
  activeHttpAddress,
  configuredHttpAddresses,
  httpAddressesResponsiveFirst,
  webHdfsAddresses,
  webHdfsAuthority,
} from './addresses.js';
export { HttpClient } from './client.js';
export {
  fetchBackup,
  fetchConsoleApiJson,
  fetchFsImage,
  type NamenodeHttpContext,
  openNamespaceExport,
  repeatFailedDownload,
  requestFromLeader,
} from './export.js';
export { describeFetchError, fetchErrorToRefusal, parseRemoteException } from './refusal.js';
export { type ChangeEventBatch, ServerSentEventParser } from './sse-parser.js';
