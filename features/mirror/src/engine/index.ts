// Keeps a copy of a directory in another cluster, from snapshot diffs. Either side may be Apache HDFS.

export { ClusterDirectory } from './cluster-directory.js';
export { failbackLosses, promotionLosses } from './losses.js';
export { Mirror, type MirrorOptions } from './mirror.js';
export { MirrorRefused } from './refusal.js';
export { parseSnapshotName } from './snapshot-names.js';
export { lagMsOf, listMirrorTargets } from './state.js';
export { type MirrorEnvironment, promoteTarget } from './target.js';
export { verifyMirror } from './verify.js';
