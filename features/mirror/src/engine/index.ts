// Keeps a copy of a directory in another cluster, from snapshot diffs. Either side may be Apache HDFS.

export { failbackLosses, promotionLosses } from './losses.js';
export { Mirror, type MirrorOptions } from './mirror.js';
export { parseSnapshotName } from './names.js';
export { MirrorRefused } from './refusal.js';
export { lagMsOf, mirrorTargets } from './state.js';
export { type MirrorEnvironment, promote } from './target.js';
export { Tree } from './tree.js';
export { verify } from './verify.js';
