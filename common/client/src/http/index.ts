// The HTTP ports of namenodes, for what HDFS's RPC has no call for.
export {
  activeHttpAddress,
  allHttpAddresses,
  everyHttpAddress,
  httpAddresses,
  webAddresses,
} from './addresses.js';
export { HttpClient } from './client.js';
export { type Change, EventParser } from './event-parser.js';
export { askLeader, type ExportClient, fetchBackup, fetchJson, openExport, openImage } from './export.js';
export { noAnswer, reasonOf, refusalIn } from './refusal.js';
