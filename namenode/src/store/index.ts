export {
  addToDigest,
  computeDigest,
  DIGEST_KEY,
  digestMismatch,
  digestRow,
  END_KEY,
  FIRST_KEY,
  MAX_KEY_BYTES,
  recordedDigest,
} from './integrity/digest.js';
export { checkLmdbFile, PageCorruption } from './integrity/lmdb-file-check.js';
export { CHECKSUM_BYTES, readChecksum, rowChecksum, verifiedValue, withChecksum } from './integrity/row-checksum.js';
export { VerifiedStore, verifiedSnapshot } from './integrity/verified-store.js';
export {
  discardLmdbStore,
  type ExchangeableStore,
  LMDB_FILE,
  openLmdbStore,
  openLmdbView,
  removeLmdbStore,
} from './lmdb.js';
export { makeLmdbStore } from './make-store.js';
export { MemoryStore } from './memory.js';
export type { Commit, Connection, Query, QueryResult } from './remote/connection.js';
export type {
  EngineSettings,
  RangeRequest,
  RangeResult,
  ReadRequest,
  ReadResult,
  RemoteEngine,
  Row,
  StoreDriver,
  Write,
} from './remote/engine.js';
export { type Head, headOf, MIGRATING_HEAD, parseHead } from './remote/head.js';
export { isInUse, startHeartbeat } from './remote/heartbeat.js';
export { MemoryConnection } from './remote/memory-connection.js';
export { MemoryEngine } from './remote/memory-engine.js';
export { RemoteViews } from './remote/open-view.js';
export type { RemoteStoreOptions } from './remote/options.js';
export { RemoteStore } from './remote/remote-store.js';
export { serveEngine } from './remote/serve-engine.js';
export { checkpointLag, type RemoteStoreStatus } from './remote/status.js';
export { readHead } from './remote/text-engine.js';
export { ThreadConnection } from './remote/thread-connection.js';
export { readRowsFile, writeRowsFile } from './rows-file.js';
export { Scratch, type ScratchTable } from './scratch.js';
export { bytesOf, textOf } from './sorted-map.js';
export type { StoreLocation } from './view.js';
export { openView } from './view.js';
export { warmUp } from './warm-up.js';
