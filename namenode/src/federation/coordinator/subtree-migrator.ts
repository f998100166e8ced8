import type { Clock } from '@rfs/base/env';
import { type Failure, FailureError, isFailure } from '@rfs/base/failure';
import { ROOT_GROUP } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import { failure, hasSubcode } from '@rfs/protocol/exceptions';
import type { BlockManager } from '../../blocks/index.js';
import { type DirectoryRange, Intent, type Move, MoveKind, MoveState } from '../../generated/mounts.js';
import {
  type FederationSharedDirectory,
  type FederationState,
  hashRangesOverlap,
  PROCEDURE_BUSY_REFUSAL,
} from '../../namespace/index.js';
import { runTaskLoop, SleepingTasks, settleTask, type Task } from '../../runtime/index.js';
import type { CrossNameserviceCopy, CrossNameserviceCopyRequest } from './cross-nameservice-copy.js';
import { mountDirectoriesAfterRangeMove, mountDirectoriesAfterUnsharing } from './mount-table-edits.js';
import type { NameserviceSynchronizer } from './nameservice-synchronizer.js';
import type { TwoPhaseProcedure, TwoPhaseProcedureRunner } from './procedures.js';

/** The number of finished moves that stay listed. */
const KEPT_MOVES = 20;
/**
 * If the copy has not caught up within this many pages after the freeze, the source unfreezes and the step is retried.
 */
const MAX_FROZEN_PAGES = 4;
const RETRY_MS = 200;
const IDLE_MS = 10_000;
/** A copy that makes no progress for this long is restarted. */
const STALL_TIMEOUT_MS = 10_000;
const IN_SAFE_MODE = failure('RetriableException', 'Moves wait until safe mode is off');

export interface SubtreeMigratorDeps {
  readonly groups: NameserviceSynchronizer;
  readonly blocks: Pick<BlockManager, 'safeMode'>;
  readonly procedures: TwoPhaseProcedureRunner;
  readonly startCopy: (request: CrossNameserviceCopyRequest) => CrossNameserviceCopy;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The progress of the running move. */
export interface SubtreeMoveProgress {
  readonly moveId: number;
  /** The running copy; undefined between two ranges. */
  copy: CrossNameserviceCopy | undefined;
  /** The error that currently blocks the move. */
  problem: Failure | undefined;
}

/** A range of entries that must move from `source` to a new owner. */
interface Step {
  readonly range: DirectoryRange;
  readonly source: number;
}

/** Executes the moves in the mount table, and unshares directories that no longer need to be shared. */
export class SubtreeMigrator {
  progress: SubtreeMoveProgress | undefined;
  private readonly deps: SubtreeMigratorDeps;
  private readonly idle: SleepingTasks;
  private readonly pauses: SleepingTasks;

  constructor(deps: SubtreeMigratorDeps) {
    this.deps = deps;
    this.idle = new SleepingTasks(deps.clock);
    this.pauses = new SleepingTasks(deps.clock);
  }

  start(): void {
    runTaskLoop('subtree migrator', this.work(), this.deps.logger);
  }

  /** Called when the mount table has changed. */
  wake(): void {
    this.idle.wakeAll();
  }

  close(): void {
    this.idle.close();
    this.pauses.close();
  }

  private *work(): Task<void> {
    for (;;) {
      const { federation } = this.deps.groups;
      const move = federation.table.moves.find(isSubtreeMovePending);
      if (move?.id !== this.progress?.moveId)
        this.progress = move && { moveId: move.id, copy: undefined, problem: undefined };
      if (move === undefined && unneeded(federation) === undefined) {
        yield* this.idle.sleep(IDLE_MS);
        continue;
      }
      const result = this.deps.blocks.safeMode.on
        ? IN_SAFE_MODE
        : yield* settleTask(move === undefined ? this.unshareOne() : this.advance(move));
      if (this.progress !== undefined) this.progress.problem = isFailure(result) ? result : undefined;
      if (!isFailure(result)) continue;
      if (move !== undefined && !isRetriable(result))
        yield* settleTask(this.end(move.id, MoveState.FAILED, result.message));
      yield* this.pauses.sleep(RETRY_MS);
    }
  }

  private *advance(move: Move): Task<void> {
    const { federation } = this.deps.groups;
    const step = nextStep(federation, move.id);
    if (step !== undefined) yield* this.transfer(move.id, step);
    // Unshare before the merge is reported as done, because the user probably wants to set a quota or take snapshots
    // next.
    else if (move.kind === MoveKind.MERGE && unneeded(federation, move.id)) yield* this.unshareOne(move.id);
    else yield* this.end(move.id, MoveState.DONE);
  }

  /**
   * Copies a range while its entries stay in use, until the copy has caught up. Returns early if the move is cancelled.
   */
  private *transfer(moveId: number, { range, source }: Step): Task<void> {
    const { groups, procedures, startCopy, clock } = this.deps;
    const progress = this.progress as SubtreeMoveProgress;
    const procedureId = procedures.newId();
    const copy = startCopy({ procedureId, source, target: range.range.owner, range });
    const isWanted = (): boolean =>
      JSON.stringify(nextStep(groups.federation, moveId)) === JSON.stringify({ range, source });
    const advance = (procedure: TwoPhaseProcedure): Task<void> => this.copyPage(procedure, moveId, copy, isWanted);
    progress.copy = copy;
    try {
      for (let advancedMs = clock.monotonicMs(); isWanted();) {
        const result = yield* settleTask(procedures.run(advance, undefined, procedureId));
        progress.problem = isFailure(result) ? result : undefined;
        if (!isFailure(result)) advancedMs = clock.monotonicMs();
        else if (
          isRetriable(result) &&
          !hasSubcode(result, 'COPY_LOST') &&
          clock.monotonicMs() - advancedMs < STALL_TIMEOUT_MS
        ) {
          yield* this.pauses.sleep(RETRY_MS);
        } else throw new FailureError(result);
      }
    } finally {
      progress.copy = undefined;
      copy.end();
    }
  }

  /**
   * Copies one page. Each page runs as a procedure, so that no concurrent rename moves its entries in transit. The last
   * page transfers ownership.
   */
  private *copyPage(
    procedure: TwoPhaseProcedure,
    moveId: number,
    copy: CrossNameserviceCopy,
    isWanted: () => boolean,
  ): Task<void> {
    const { clock } = this.deps;
    const { source, target } = copy.request;
    const range = copy.request.range as DirectoryRange;
    if (!isWanted()) return;
    yield* procedure.needs([source, target]);
    if (!(yield* copy.step(false))) return;
    const beganMs = clock.monotonicMs();
    const { directories, entryCount } = yield* procedure.prepare(source, { intent: Intent.EXPORT_RANGE, range });
    for (let pages = 1; !(yield* copy.step(true)); pages++) if (pages === MAX_FROZEN_PAGES) return;
    const to = yield* procedure.prepare(target, { intent: Intent.IMPORT_RANGE, directories, entryCount });
    const { federation } = procedure;
    const frozenMs = Math.ceil(clock.monotonicMs() - beganMs);
    const moves = federation.table.moves.map((move) =>
      move.id === moveId
        ? { ...move, entries: move.entries + (to.entryCount ?? 0), frozenMs: Math.max(move.frozenMs, frozenMs) }
        : move,
    );
    yield* procedure.decide({
      directories: mountDirectoriesAfterRangeMove(federation, range),
      moves,
      totals: to.totals,
      exporters: [source],
    });
  }

  private unshareOne(exceptMove?: number): Task<void> {
    const { groups, procedures } = this.deps;
    return procedures.run(function* (procedure) {
      const { federation } = procedure;
      const directory = unneeded(federation, exceptMove);
      if (directory === undefined) return;
      yield* procedure.needs(groups.numbers);
      // Wait for evictions. Otherwise the directory would stay frozen until the former owner has evicted its rows.
      if (groups.states.some(({ status }) => status?.isEvicting)) throw new FailureError(PROCEDURE_BUSY_REFUSAL);
      const fields = { intent: Intent.UNSHARE, path: directory.path };
      // Prepare the root group first. That freezes the directory's attributes, so the other nameservices get the final
      // ones.
      yield* procedure.prepare(ROOT_GROUP, fields);
      yield* procedure.prepareEach(groups.numbers.slice(1), fields);
      // From now on, the directory's owner handles its attribute changes.
      yield* procedure.decide({
        directories: mountDirectoriesAfterUnsharing(federation, directory),
        exporters: [ROOT_GROUP],
      });
    });
  }

  /**
   * Ends a move with `state`. Returns false if the move has already ended or does not exist. Moved entries are not
   * moved back.
   */
  end(moveId: number, state: MoveState, reason?: string): Task<boolean> {
    const { procedures, clock, logger } = this.deps;
    return procedures.run(function* (procedure) {
      const { moves } = procedure.federation.table;
      const move = moves.find((each) => each.id === moveId && isSubtreeMovePending(each));
      if (move === undefined) return false;
      const ended = { ...move, parts: [], state, reason, endedMs: clock.nowMs() };
      const kept = moves.filter((each) => !isSubtreeMovePending(each)).slice(1 - KEPT_MOVES);
      yield* procedure.decide({
        moves: [...kept, ended, ...moves.filter((each) => each !== move && isSubtreeMovePending(each))],
      });
      const { path, entries, frozenMs } = move;
      if (reason === undefined)
        logger.info('a subtree move finished', {
          path,
          entries,
          frozenMs,
          isCancelled: state === MoveState.CANCELLED,
        });
      else logger.warn('a subtree move failed', { path, reason });
      return true;
    });
  }
}

export function isSubtreeMovePending({ state }: Move): boolean {
  return state === MoveState.PENDING;
}

function isRetriable({ code }: Failure): boolean {
  return code === 'RetriableException' || code === 'StandbyException' || code === 'SafeModeException';
}

/** The first range of a move that its target does not own yet. A directory that was deleted has none. */
function nextStep(federation: FederationState, moveId: number): Step | undefined {
  for (const { directory, range } of federation.table.moves.find(({ id }) => id === moveId)?.parts ?? []) {
    const other = federation.shared
      .get(directory)
      ?.ranges.find((each) => each.owner !== range.owner && hashRangesOverlap(each, range));
    if (other === undefined) continue;
    const common = {
      first: Math.max(other.first, range.first),
      end: Math.min(other.end, range.end),
      owner: range.owner,
    };
    return { range: { directory, range: common }, source: other.owner };
  }
  return undefined;
}

/** Finds a shared directory that is not a mount point, has no mount point below it, and is not about to move. */
function unneeded({ shared, table }: FederationState, exceptMove?: number): FederationSharedDirectory | undefined {
  const moving = new Set(
    table.moves.flatMap(({ id, parts }) => (id === exceptMove ? [] : parts.map(({ directory }) => directory))),
  );
  return [...shared.values()].find(
    (directory) =>
      directory.parent !== undefined &&
      directory.children.size === 0 &&
      !directory.isMountPoint &&
      !moving.has(directory.id),
  );
}
