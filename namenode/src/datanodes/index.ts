// DatanodeProtocol, the include and exclude lists, rack awareness, and the loading and ticking of the block map.

export { AppliedFederation } from './applied-federation.js';
export { BlockChanges } from './block-changes.js';
export { BLOCK_MAP_FILE, blockMapBinding, encodeBlockMap, loadBlockMap } from './block-map-file.js';
export { BlockMapLoader, LOADER_STEP_ROWS, type LoaderPace } from './block-map-loader.js';
export { BlockTicker } from './block-ticker.js';
export type { CallOrigin } from './call-order.js';
export { CatchUp } from './catch-up.js';
export { blockMessage } from './commands.js';
export { DatanodeService, type Leadership } from './datanode-service.js';
export { AdminStates, checkNotExcluded, type DatanodeAction } from './hosts/admin-states.js';
export { readHostFiles } from './hosts/host-files.js';
export { HostManager } from './hosts/host-manager.js';
export { HostSet, NO_HOSTS } from './hosts/hosts.js';
export { HDFS_VERSION } from './storage-info.js';
export { StorageRecorder } from './storage-recorder.js';
export { ClusterTopology } from './topology/topology.js';
