// The segments of Apache's edit log.
export type { EditOp, EditOpBlock, EditOpKind } from './ops.js';
export { type EditLogSegment, readEditSegment } from './segment.js';
