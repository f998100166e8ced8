// Clients of the namenodes' HTTP ports, for operations that HDFS's RPC protocol lacks.
export {
  activeHttpAddress,
  allHttpAddresses,
  everyHttpAddress,
  webAddresses,
} from './addresses.js';
export { HttpClient } from './client.js';
export { type Change, EventParser } from './event-parser.js';
export { type ExportClient, fetchBackup, fetchJson, openExport, openImage, requestFromLeader } from './export.js';
export { noResponse, reasonOf, refusalIn } from './refusal.js';
