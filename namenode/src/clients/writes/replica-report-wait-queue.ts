import type { Clock, Timer } from '@rfs/base/env';
import type { BlockId } from '@rfs/base/ids';
import { Step, type StepTimer } from '@rfs/base/slow-operations';
import type { BlockManager, BlockRef, ReplicaReportWatcher } from '../../blocks/index.js';

/**
 * An append or a truncate waits at most this long for additional replicas of a block, because it can continue with those that are
 * known.
 */
const MAX_REST_WAIT_MS = 300;

/**
 * Holds calls that wait for reports of replicas. A datanode reports a finalized replica after it has acknowledged the
 * last packet, so complete() and addBlock() often arrive before the report. A client that is refused sleeps for 400 ms
 * or more (DFSOutputStream.completeFile), but a client whose call is held continues at once.
 */
export class ReplicaReportWaitQueue {
  /** Called each time that a call begins to wait. */
  onWait: () => void = () => undefined;
  private readonly waiting = new Set<Wait>();
  private readonly blocks: BlockManager;
  private readonly clock: Clock;
  private readonly maxWaitMs: number;

  /**
   * @param maxWaitMs the longest time that a call waits for reports of replicas; after it the client's own retries
   * start
   */
  constructor(blocks: BlockManager, clock: Clock, maxWaitMs: number) {
    this.blocks = blocks;
    this.clock = clock;
    this.maxWaitMs = maxWaitMs;
  }

  /** The number of waiting calls. */
  get count(): number {
    return this.waiting.size;
  }

  /** Those of `candidates` that have the minimum number of replicas with exactly this stamp and length. */
  minimal(candidates: readonly BlockRef[]): BlockRef[] {
    return candidates.filter((block) => this.blocks.isMinimallyReplicated(block.id, block.stamp, block.lengthBytes));
  }

  /**
   * Calls `resume` once all blocks have their minimum of replicas, but after `maxWaitMs` at the latest. If they have it
   * now, `resume` is called at once.
   */
  until(blocks: readonly BlockRef[], resume: () => void, timer?: StepTimer): void {
    // PERF: this is the case for every file that ends without a block.
    if (blocks.length === 0) {
      resume();
      return;
    }
    const minimal = (block: BlockRef): boolean =>
      this.blocks.isMinimallyReplicated(block.id, block.stamp, block.lengthBytes);
    this.begin(blocks, minimal, this.maxWaitMs, resume, timer);
  }

  /**
   * Calls `resume` once `wanted` replicas of the block are known, or after a short timeout. Right after a file is
   * closed, some of its replicas are not yet reported.
   */
  untilReplicas(block: BlockRef, wanted: number, resume: () => void, timer?: StepTimer): void {
    this.begin([block], () => this.blocks.liveReplicas(block.id) >= wanted, MAX_REST_WAIT_MS, resume, timer);
  }

  private begin(
    blocks: readonly BlockRef[],
    satisfied: (block: BlockRef) => boolean,
    limitMs: number,
    resume: () => void,
    timer: StepTimer | undefined,
  ): void {
    const missing = blocks.filter((block) => !satisfied(block));
    if (missing.length === 0) {
      resume();
      return;
    }
    const wait = new Wait(this.blocks, missing, satisfied, () => {
      this.waiting.delete(wait);
      timer?.enter(Step.handler);
      resume();
    });
    this.waiting.add(wait);
    timer?.enter(Step.datanodes);
    wait.start(this.clock, limitMs);
    this.onWait();
  }

  /** Ends all waits. The calls are decided with the replicas that are known now. */
  close(): void {
    for (const wait of [...this.waiting]) wait.finish();
  }
}

class Wait implements ReplicaReportWatcher {
  private readonly blocks: BlockManager;
  private readonly missing: Map<BlockId, BlockRef>;
  private readonly satisfied: (block: BlockRef) => boolean;
  private readonly resume: () => void;
  private timer: Timer | null = null;

  constructor(
    blocks: BlockManager,
    missing: readonly BlockRef[],
    satisfied: (block: BlockRef) => boolean,
    resume: () => void,
  ) {
    this.blocks = blocks;
    this.satisfied = satisfied;
    this.missing = new Map(missing.map((block) => [block.id, block]));
    this.resume = resume;
  }

  start(clock: Clock, limitMs: number): void {
    for (const id of this.missing.keys()) this.blocks.watch(id, this);
    this.timer = clock.setTimer(limitMs, () => this.finish());
  }

  replicaReported(id: BlockId): void {
    const block = this.missing.get(id);
    if (block === undefined || !this.satisfied(block)) return;
    this.missing.delete(id);
    this.blocks.unwatch(id, this);
    if (this.missing.size === 0) this.finish();
  }

  finish(): void {
    if (this.timer === null) return;
    this.timer.cancel();
    this.timer = null;
    for (const id of this.missing.keys()) this.blocks.unwatch(id, this);
    this.resume();
  }
}
