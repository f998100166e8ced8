import type { Clock } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import { type BlockId, idToText } from '@rfs/base/ids';
import { failure } from '@rfs/protocol/exceptions';
import type { BlockManager, MetaSaveBlock } from '../blocks/index.js';
import {
  BlockState,
  type Caller,
  getBlocksOfInode,
  listOpenFiles,
  mayFind,
  pathOf,
  type StateMachine,
} from '../namespace/index.js';
import type { ClientScheduler, SlicedWork } from '../runtime/index.js';
import { type ExplainDeps, explain, explainOpen } from './fsck/explain.js';
import { healthOf } from './fsck/replicas.js';

export interface HealthDeps {
  readonly machine: StateMachine;
  readonly blocks: BlockManager;
  readonly scheduler: ClientScheduler;
  readonly clock: Clock;
}

/** The kinds of problems, from lost data to those that are repaired automatically. */
export const PROBLEM_KINDS = ['missing', 'corrupt', 'differing', 'under-replicated', 'open'] as const;
export type ProblemKind = (typeof PROBLEM_KINDS)[number];

/** A problem, and the step that repairs it. */
export interface Problem {
  readonly kind: ProblemKind;
  readonly path: string;
  readonly block: string;
  readonly happened: string;
  readonly next: string;
}

export interface HealthReport {
  readonly counts: Readonly<Record<ProblemKind, number>>;
  /** The worst problems come first. */
  readonly problems: readonly Problem[];
  /** True when the list contains all problems. */
  readonly complete: boolean;
}

/**
 * The number of slots of the block map that one step checks, and of blocks that one step explains. A step takes well
 * under a millisecond.
 */
const SLOTS_PER_STEP = 5000;
const BLOCKS_AT_ONCE = 10;

/**
 * Finds the same problems as `rfs fsck --explain`, but from the block map and not by a walk through all files. All
 * problems are counted. Only those that the caller could find by listing directories are listed.
 */
export function findProblems(
  deps: HealthDeps,
  caller: Caller,
  staleIntervalMs: number,
  limit: number,
  done: (report: HealthReport | Failure) => void,
): void {
  if (!deps.blocks.isPopulatingQueues) {
    const text =
      'The namenode still waits for block reports. If this lasts, rfs fsck / names the files with unreported blocks.';
    done(failure('RetriableException', text));
    return;
  }
  const nowMs = deps.clock.monotonicMs();
  const rule = { nowMs, staleIntervalMs };
  const explaining = { blocks: deps.blocks, wallMinusMonotonicMs: deps.clock.nowMs() - nowMs, rule };
  deps.scheduler.addForClient(new HealthCheck(deps, caller, explaining, limit, done), done);
}

class HealthCheck implements SlicedWork {
  private readonly deps: HealthDeps;
  private readonly caller: Caller;
  private readonly explaining: ExplainDeps;
  private readonly limit: number;
  private readonly done: (report: HealthReport) => void;
  private readonly counts = { missing: 0, corrupt: 0, differing: 0, 'under-replicated': 0, open: 0 };
  private readonly found = new Map<ProblemKind, BlockId[]>(PROBLEM_KINDS.map((kind) => [kind, []]));
  private readonly problems: Problem[] = [];
  private slot = 0;
  /** The number of problems that were listed, or that the caller may not see. */
  private through = 0;
  private waiting: { readonly kind: ProblemKind; readonly id: BlockId }[] | undefined;

  constructor(
    deps: HealthDeps,
    caller: Caller,
    explaining: ExplainDeps,
    limit: number,
    done: (report: HealthReport) => void,
  ) {
    this.deps = deps;
    this.caller = caller;
    this.explaining = explaining;
    this.limit = limit;
    this.done = done;
  }

  step(): boolean {
    if (this.slot >= 0) {
      this.slot = this.deps.blocks.scanForMetaSave(this.slot, SLOTS_PER_STEP, (block) => this.sort(block));
      return false;
    }
    this.waiting ??= PROBLEM_KINDS.flatMap((kind) =>
      (this.found.get(kind) ?? []).map((id) => ({ kind, id })),
    ).reverse();
    for (let i = 0; i < BLOCKS_AT_ONCE && this.problems.length < this.limit; i++) {
      const next = this.waiting.pop();
      if (next === undefined) break;
      this.report(next.kind, next.id);
    }
    if (this.waiting.length > 0 && this.problems.length < this.limit) return false;
    this.reportOpenFiles();
    const all = Object.values(this.counts).reduce((sum, each) => sum + each, 0);
    this.done({ counts: this.counts, problems: this.problems, complete: this.through >= all });
    return true;
  }

  private sort({ id, missing, corrupt, disputed, level }: MetaSaveBlock): void {
    const kind = missing ? 'missing' : corrupt ? 'corrupt' : disputed ? 'differing' : 'under-replicated';
    if (kind === 'under-replicated' && level === undefined) return;
    this.counts[kind]++;
    const ids = this.found.get(kind);
    if (ids !== undefined && ids.length < this.limit) ids.push(id);
  }

  private report(kind: ProblemKind, id: BlockId): void {
    this.through++;
    const { blocks, machine } = this.deps;
    const block = blocks.inspect(id);
    const owner = block && machine.tree.byId(block.owner);
    if (block === undefined || owner === undefined || !mayFind(machine.tree, this.caller, owner)) return;
    const path = pathOf(owner);
    const health = healthOf(blocks, block.redundancy, block.lengthBytes, block.replicas);
    const explanation = explain(this.explaining, { path, health, block });
    if (explanation === undefined) return;
    const [happened, next] = explanation;
    this.problems.push({ kind, path, block: `blk_${idToText(id)}`, happened, next });
  }

  /**
   * Adds files that are still open although their writer is gone or has finished. Until they are closed, other clients
   * may have to wait for them.
   */
  private reportOpenFiles(): void {
    const { blocks, machine } = this.deps;
    for (const { id, path } of listOpenFiles(machine.tree, machine.leases, MAX_OPEN)) {
      const last = getBlocksOfInode(machine.tree, id)?.last;
      if (last === undefined || last.state === BlockState.COMPLETE || last.state === BlockState.UNDER_CONSTRUCTION)
        continue;
      this.counts.open++;
      if (this.problems.length >= this.limit) continue;
      this.through++;
      const file = machine.tree.byId(id);
      if (file === undefined || !mayFind(machine.tree, this.caller, file)) continue;
      const [happened, next] = explainOpen(blocks, path, last);
      this.problems.push({ kind: 'open', path, block: `blk_${idToText(last.id)}`, happened, next });
    }
  }
}

/** The maximum number of open files that are checked. */
const MAX_OPEN = 1000;
