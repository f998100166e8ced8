// The segments of Apache's edit log.
export type { EditBlock, EditKind, EditOp } from './ops.js';
export { readSegment, type Segment } from './segment.js';
