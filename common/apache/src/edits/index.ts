// The segments of Apache's edit log.
export type { EditBlock, EditKind, EditOp } from './ops.js';
export { DamagedEdits, readSegment, type Segment } from './segment.js';
