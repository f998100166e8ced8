export { classify, type Policy } from './classify.js';
export { blockOf } from './listed-block.js';
export { match } from './match.js';
export type { Block, Classes, Location, Move, Node, StorageGroup, Task } from './model.js';
export { Moves, type SourceNode, sourceNodesOf } from './moves.js';
export { ringSources } from './ring.js';
