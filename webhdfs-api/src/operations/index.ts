export { locationReply } from './common-replies-and-modes.js';
export type {
  CreateOptions,
  DataOperation,
  DfsDataClient,
  MetadataOperation,
  MetadataRequest,
  MetadataResponse,
  ReadableFile,
  RedirectLocality,
  RequestDefaults,
  WebHdfsOperation,
  WritableFile,
} from './operation.js';
export { HTTP_STATUS_DESCRIPTIONS } from './operation.js';
export { findOperation, operations } from './table.js';
