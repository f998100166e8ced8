import { addToMultimap } from '@rfs/base/collections';
import type { BlockId } from '@rfs/base/ids';
import { owningBlockId } from '@rfs/protocol/erasure-coding';
import type {
  BalancerDatanode,
  BalancingTask,
  MovableBlock,
  ReplicaLocation,
  ReplicaMove,
  StorageGroup,
} from './model.js';

export interface BalancerMoveLimits {
  /** The maximum number of concurrent moves per datanode. */
  readonly perNode: number;
  /** The maximum number of concurrent moves in total. */
  readonly all: number;
}

/** The work of one source datanode in an iteration: its tasks and its candidate blocks. */
export class BalancerSourceNode {
  readonly source: StorageGroup;
  readonly tasks: BalancingTask[];
  blocks: MovableBlock[] = [];
  /**
   * The bytes of blocks that must still be requested. This is twice the planned amount, because not every block can go
   * everywhere.
   */
  wantedBytes: number;

  constructor(source: StorageGroup, tasks: readonly BalancingTask[]) {
    this.source = source;
    this.tasks = [...tasks];
    this.wantedBytes = 2 * this.leftBytes;
  }

  get leftBytes(): number {
    return this.tasks.reduce((all, { leftBytes }) => all + leftBytes, 0);
  }
}

/** Groups the tasks by source datanode. */
export function groupBalancingTasksBySource(tasks: readonly BalancingTask[]): BalancerSourceNode[] {
  const bySource = new Map<StorageGroup, BalancingTask[]>();
  for (const task of tasks) {
    addToMultimap(bySource, task.source, task);
  }
  return [...bySource].map(([source, own]) => new BalancerSourceNode(source, own));
}

/** Chooses moves one by one (Dispatcher.PendingMove), and records which ones are running. Times are in monotonic ms. */
export class ReplicaMoveScheduler {
  private readonly limits: BalancerMoveLimits;
  /**
   * Blocks that were moved or are being moved. They are not moved again in this iteration. Neither is another internal
   * block of the same block group, because its listed locations are outdated.
   */
  private readonly moved = new Set<number>();
  private readonly busy = new Map<BalancerDatanode, number>();
  private readonly backoffUntil = new Map<BalancerDatanode, number>();
  private running = 0;

  constructor(limits: BalancerMoveLimits) {
    this.limits = limits;
  }

  get underWay(): number {
    return this.running;
  }

  /** Chooses and starts the next move of a source datanode; undefined if none is possible now. */
  next(sourceNode: BalancerSourceNode, nowMs: number): ReplicaMove | undefined {
    if (this.running >= this.limits.all) return undefined;
    for (const task of sourceNode.tasks) {
      if (!this.isFree(task.target.node, nowMs)) continue;
      const move = this.choose(sourceNode, task, nowMs);
      if (move === undefined) continue;
      task.leftBytes -= move.block.bytes;
      if (task.leftBytes <= 0) sourceNode.tasks.splice(sourceNode.tasks.indexOf(task), 1);
      this.begin(move);
      return move;
    }
    return undefined;
  }

  /** A move has ended. A failed one may be tried again. Its datanodes get no other moves until `restUntilMs`. */
  ended(move: ReplicaMove, failed: boolean, restUntilMs: number): void {
    this.running--;
    this.count(move.target.node, -1);
    this.count(move.proxy, -1);
    if (!failed) return;
    this.moved.delete(keyOf(move.block));
    this.backoffUntil.set(move.target.node, restUntilMs);
    this.backoffUntil.set(move.proxy, restUntilMs);
  }

  /** Keeps those of `blocks` that at least one of the source datanode's tasks can use. */
  offer(sourceNode: BalancerSourceNode, blocks: readonly MovableBlock[]): void {
    const known = new Set(sourceNode.blocks.map(({ id }) => id));
    for (const block of blocks) {
      if (known.has(block.id)) continue;
      if (sourceNode.tasks.some((task) => this.isGood(block, task))) sourceNode.blocks.push(block);
    }
  }

  /** Removes blocks that other moves have used in the meantime. */
  sweep(sourceNode: BalancerSourceNode): void {
    sourceNode.blocks = sourceNode.blocks.filter((block) => !this.moved.has(keyOf(block)));
  }

  private choose(sourceNode: BalancerSourceNode, task: BalancingTask, nowMs: number): ReplicaMove | undefined {
    for (let i = 0; i < sourceNode.blocks.length; i++) {
      const block = sourceNode.blocks[i] as MovableBlock;
      if (!this.isGood(block, task)) continue;
      const proxy = this.proxyOf(block, task, nowMs);
      if (proxy === undefined) continue;
      sourceNode.blocks.splice(i, 1);
      return { block, source: task.source, target: task.target, proxy };
    }
    return undefined;
  }

  /** Dispatcher.isGoodBlockCandidate. */
  private isGood(block: MovableBlock, { source, target }: BalancingTask): boolean {
    if (this.moved.has(keyOf(block))) return false;
    if (block.locations.some(({ node }) => node === target.node)) return false;
    if (!block.locations.some(({ node }) => node === source.node)) return false;
    if (block.target !== undefined) return block.target === target.node;
    if (block.siblings === undefined) return keepsRacks(block, source.node, target.node);
    return keepsSpread(block.siblings, source.node, target.node);
  }

  /**
   * Chooses a replica to copy from: one on the target's rack if possible, otherwise any
   * (PendingMove.chooseProxySource).
   */
  private proxyOf(block: MovableBlock, { target }: BalancingTask, nowMs: number): BalancerDatanode | undefined {
    let any: BalancerDatanode | undefined;
    for (const { node } of block.locations) {
      if (!this.isFree(node, nowMs)) continue;
      if (node.rack === target.node.rack) return node;
      any ??= node;
    }
    return any;
  }

  private isFree(node: BalancerDatanode, nowMs: number): boolean {
    return (this.busy.get(node) ?? 0) < this.limits.perNode && (this.backoffUntil.get(node) ?? 0) <= nowMs;
  }

  private begin(move: ReplicaMove): void {
    this.moved.add(keyOf(move.block));
    this.running++;
    this.count(move.target.node, 1);
    this.count(move.proxy, 1);
  }

  private count(node: BalancerDatanode, change: 1 | -1): void {
    this.busy.set(node, (this.busy.get(node) ?? 0) + change);
  }
}

function keyOf({ id }: MovableBlock): number {
  return owningBlockId(id as BlockId);
}

/**
 * True if an internal block may move: the target has no other internal block of the group, and its rack does not get
 * more than the source's has now. HDFS only keeps the number of racks, so its balancer can put more internal blocks on
 * a rack than the group can lose.
 */
function keepsSpread(
  siblings: readonly ReplicaLocation[],
  source: BalancerDatanode,
  target: BalancerDatanode,
): boolean {
  const on = (rack: string): number => siblings.filter(({ node }) => node.rack === rack).length;
  return !siblings.some(({ node }) => node === target) && on(target.rack) <= on(source.rack);
}

/** True if the block is on as many racks after the move as before (BlockPlacementPolicyDefault.isMovable). */
function keepsRacks(block: MovableBlock, source: BalancerDatanode, target: BalancerDatanode): boolean {
  if (source.rack === target.rack) return true;
  let onSource = 0;
  let onTarget = 0;
  for (const { node } of block.locations) {
    if (node.rack === source.rack) onSource++;
    else if (node.rack === target.rack) onTarget++;
  }
  return onSource > 1 || onTarget === 0;
}
