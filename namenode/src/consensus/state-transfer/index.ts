export type {
  RaftSnapshotChunk,
  RaftSnapshotOffer,
  RaftSnapshotStore,
  RaftSnapshotTransport,
  StateLogPosition,
  StateTransferObstacle,
} from './contract.js';
export { RaftSnapshotFetcher, type RaftSnapshotFetcherOptions } from './fetcher.js';
export {
  commitInstalledSnapshotRecord,
  currentStateDirectory,
  findStaleStateDirectories,
  type InstalledSnapshotRecord,
  prepareInstalledSnapshotRecord,
  readInstalledSnapshotRecord,
  removedStateDirectoryName,
  removeInstalledSnapshotRecord,
} from './installed-snapshot.js';
export { recoverInstalledSnapshot } from './recovery.js';
export { RaftSnapshotSource } from './source.js';
