import { pushAll } from '@rfs/base/collections';
import { type Clock, pause } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import { BlockPinned } from '@rfs/client/data-movement';
import type { BlocksWithLocationsProto, DatanodeStorageReportProto } from '@rfs/protocol/messages';
import {
  type BalancerDatanode,
  type BalancerSourceNode,
  type BalancingPolicy,
  classifyByUtilization,
  groupBalancingTasksBySource,
  pairStorageGroups,
  type ReplicaLocation,
  type ReplicaMove,
  ReplicaMoveScheduler,
  ringPlacementMoveSources,
  toMovableBlock,
} from './planner/index.js';

/** After a failed move, its datanodes get no other moves for this long (Dispatcher.delayAfterErrors). */
const REST_MS = 10_000;
/** How long to wait for the end of a move before checking again. */
const POLL_INTERVAL_MS = 1000;
/** The maximum number of calls of getBlocks per second (dfs.namenode.get-blocks.max-qps). */
const BLOCK_LISTS_PER_SECOND = 20;

export interface BalancerIterationOptions {
  readonly policy: BalancingPolicy;
  readonly threshold: number;
  /** Whether a datanode takes part in the balancing. */
  readonly takesPart: (node: BalancerDatanode) => boolean;
  readonly isSource: (node: BalancerDatanode) => boolean;
  readonly sortTopNodes: boolean;
  readonly blockBytes: number;
  readonly maxMovedBytes: number;
  readonly perNode: number;
  readonly allMoves: number;
  readonly listBytes: number;
  readonly noMoveMs: number;
  /** Below 0 there is no limit. */
  readonly maxIterationMs: number;
}

/** The actions that an iteration needs from its caller. */
export interface BalancerIterationEnv {
  readonly clock: Clock;
  readonly blocksOf: (
    node: BalancerDatanode,
    type: ReplicaLocation['type'],
    bytes: number,
  ) => Promise<BlocksWithLocationsProto['blocks']>;
  /** Resolves when the target has the replica. Throws FailureError or BlockPinned. */
  readonly replace: (move: ReplicaMove) => Promise<void>;
  /** True when no more moves may start. */
  readonly stopped: () => boolean;
  readonly moved: (move: ReplicaMove) => void;
  readonly failed: (move: ReplicaMove, reason: string) => void;
}

/** The plan of an iteration, made from the reports at its start. */
export interface BalancerIterationPlan {
  /** The bytes that would have to move for a perfect balance. */
  readonly bytesLeft: number;
  /** The bytes for which there is a target. */
  readonly bytesPlanned: number;
  readonly sourceNodes: readonly BalancerSourceNode[];
  /** All live datanodes, including those that do not take part. */
  readonly nodes: ReadonlyMap<string, BalancerDatanode>;
}

/** Plans an iteration. It only uses the new reports, so a balancer can be stopped at any time. */
export function planBalancerIteration(
  reports: readonly DatanodeStorageReportProto[],
  options: BalancerIterationOptions,
  shuffle: <T>(items: readonly T[]) => T[],
): BalancerIterationPlan {
  const all = shuffle(reports).map((report) => ({ report, node: nodeOf(report) }));
  const nodes = new Map(all.map(({ node }) => [node.uuid, node]));
  const classes = classifyByUtilization(
    all.filter(({ node }) => options.takesPart(node)),
    options,
  );
  const over = options.sortTopNodes ? classes.over.toSorted((a, b) => b.utilization - a.utilization) : classes.over;
  const sourceNodes = groupBalancingTasksBySource(pairStorageGroups({ ...classes, over }));
  const bytesPlanned = sourceNodes.reduce((sum, sourceNode) => sum + sourceNode.leftBytes, 0);
  return { bytesLeft: classes.bytesLeft, bytesPlanned, sourceNodes, nodes };
}

/** Plans an iteration for ring placement: moves misplaced replicas, up to `maxMovedBytes` from each datanode. */
export async function planRingPlacementIteration(
  reports: readonly DatanodeStorageReportProto[],
  { takesPart, isSource, maxMovedBytes }: BalancerIterationOptions,
  misplacedOn: (node: BalancerDatanode, bytes: number) => Promise<BlocksWithLocationsProto['blocks']>,
): Promise<BalancerIterationPlan> {
  const nodes = new Map(reports.map(nodeOf).map((node) => [node.uuid, node]));
  const sourceNodes: BalancerSourceNode[] = [];
  for (const node of nodes.values()) {
    if (!takesPart(node) || !isSource(node)) continue;
    pushAll(sourceNodes, ringPlacementMoveSources(node, await misplacedOn(node, maxMovedBytes), nodes, takesPart));
  }
  const bytesPlanned = sourceNodes.reduce((sum, sourceNode) => sum + sourceNode.leftBytes, 0);
  return { bytesLeft: bytesPlanned, bytesPlanned, sourceNodes, nodes };
}

function nodeOf({ datanodeInfo: info }: DatanodeStorageReportProto): BalancerDatanode {
  return { uuid: info.id.datanodeUuid, rack: info.location ?? '/default-rack', info };
}

/**
 * Executes the plan of one balancer iteration. Each source datanode selects blocks to move, and moves run concurrently
 * up to the per-datanode and total limits.
 */
export class BalancerIteration {
  private readonly options: BalancerIterationOptions;
  private readonly env: BalancerIterationEnv;
  private readonly nodes: ReadonlyMap<string, BalancerDatanode>;
  private readonly moves: ReplicaMoveScheduler;
  private readonly endMs: number;
  private readonly wakers = new Set<() => void>();
  private nextListMs = 0;
  private movedBytes = 0;

  constructor({ nodes }: BalancerIterationPlan, options: BalancerIterationOptions, env: BalancerIterationEnv) {
    this.options = options;
    this.env = env;
    this.nodes = nodes;
    this.moves = new ReplicaMoveScheduler({ perNode: options.perNode, all: options.allMoves });
    const { maxIterationMs } = options;
    this.endMs = maxIterationMs < 0 ? Number.POSITIVE_INFINITY : env.clock.monotonicMs() + maxIterationMs;
  }

  /** Resolves with the number of moved bytes, once no move is running any more. */
  async run(sourceNodes: readonly BalancerSourceNode[]): Promise<number> {
    await Promise.all(sourceNodes.map((sourceNode) => this.give(sourceNode)));
    while (this.moves.underWay > 0) await this.change();
    return this.movedBytes;
  }

  /** Source.dispatchBlocks */
  private async give(sourceNode: BalancerSourceNode): Promise<void> {
    const { clock, stopped } = this.env;
    let lastMoveMs = clock.monotonicMs();
    while (sourceNode.tasks.length > 0 && !stopped() && clock.monotonicMs() < this.endMs) {
      const nowMs = clock.monotonicMs();
      const move = this.moves.next(sourceNode, nowMs);
      if (move !== undefined) {
        lastMoveMs = nowMs;
        void this.carryOut(move);
        continue;
      }
      this.moves.sweep(sourceNode);
      if (sourceNode.wantedBytes > 0) {
        if (!(await this.fetch(sourceNode))) return;
      } else if (sourceNode.blocks.length === 0 || nowMs - lastMoveMs > this.options.noMoveMs) return;
      else await this.change();
    }
  }

  /** Fetches more candidate blocks of the source datanode. Returns false if there are none. */
  private async fetch(sourceNode: BalancerSourceNode): Promise<boolean> {
    const { source, wantedBytes } = sourceNode;
    await this.turnToList();
    const listed = await this.env.blocksOf(source.node, source.type, Math.min(this.options.listBytes, wantedBytes));
    const blocks = listed.map((each) => toMovableBlock(each, source.node, this.nodes));
    const bytes = blocks.reduce((sum, block) => sum + block.bytes, 0);
    sourceNode.wantedBytes -= bytes;
    this.moves.offer(sourceNode, blocks);
    return bytes > 0;
  }

  private async turnToList(): Promise<void> {
    const nowMs = this.env.clock.monotonicMs();
    const atMs = Math.max(nowMs, this.nextListMs);
    this.nextListMs = atMs + 1000 / BLOCK_LISTS_PER_SECOND;
    if (atMs > nowMs) await pause(this.env.clock, atMs - nowMs);
  }

  private async carryOut(move: ReplicaMove): Promise<void> {
    const { env } = this;
    let failed = true;
    let restMs = REST_MS;
    try {
      await env.replace(move);
      failed = false;
      this.movedBytes += move.block.bytes;
      env.moved(move);
    } catch (error) {
      if (!(error instanceof FailureError || error instanceof BlockPinned)) throw error;
      if (error instanceof BlockPinned) restMs = 0;
      env.failed(move, error.message);
    } finally {
      this.moves.ended(move, failed, env.clock.monotonicMs() + restMs);
      for (const wake of [...this.wakers]) wake();
    }
  }

  /** Resolves when a move has ended, or after a second. */
  private change(): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        timer.cancel();
        this.wakers.delete(wake);
        resolve();
      };
      const timer = this.env.clock.setTimer(POLL_INTERVAL_MS, wake);
      this.wakers.add(wake);
    });
  }
}
