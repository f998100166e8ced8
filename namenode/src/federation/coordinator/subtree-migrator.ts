import type { Clock } from '@rfs/base/env';
import { type Failure, FailureError, isFailure } from '@rfs/base/failure';
import { ROOT_GROUP } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import { failure, hasSubcode } from '@rfs/protocol/exceptions';
import type { BlockManager } from '../../blocks/index.js';
import { type DirectoryRange, Intent, type Move, MoveKind, MoveState } from '../../generated/mounts.js';
import { BUSY, type Federation, overlap, type SharedDirectory } from '../../namespace/index.js';
import { runLoop, Sleepers, settle, type Task } from '../../runtime/index.js';
import type { Copy, CopyOrder } from './copy.js';
import type { Groups } from './groups.js';
import type { Procedure, Procedures } from './procedures.js';
import { withOwner, without } from './tables.js';

/** The moves that have ended and are still listed. */
const KEPT_MOVES = 20;
/** If the copy has not caught up after so many pages, the source thaws, and it is tried again. */
const MAX_FROZEN_PAGES = 4;
const RETRY_MS = 200;
const IDLE_MS = 10_000;
/** A copy that makes no progress for so long begins again. */
const STALL_TIMEOUT_MS = 10_000;
const IN_SAFE_MODE = failure('RetriableException', 'Moves wait until safe mode is off');

export interface SubtreeMigratorDeps {
  readonly groups: Groups;
  readonly blocks: Pick<BlockManager, 'safeMode'>;
  readonly procedures: Procedures;
  readonly startCopy: (order: CopyOrder) => Copy;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The move that is being worked on. */
export interface MoveProgress {
  readonly moveId: number;
  /** Undefined between two parts. */
  copy: Copy | undefined;
  /** What it waits for. */
  problem: Failure | undefined;
}

/** Entries that must change their owner. */
interface Step {
  readonly range: DirectoryRange;
  readonly source: number;
}

/** Works through the moves in the mount table, and ends the sharing of directories that no longer need it. */
export class SubtreeMigrator {
  progress: MoveProgress | undefined;
  private readonly deps: SubtreeMigratorDeps;
  private readonly idle: Sleepers;
  private readonly pauses: Sleepers;

  constructor(deps: SubtreeMigratorDeps) {
    this.deps = deps;
    this.idle = new Sleepers(deps.clock);
    this.pauses = new Sleepers(deps.clock);
  }

  start(): void {
    runLoop('subtree migrator', this.work(), this.deps.logger);
  }

  /** The table has changed. */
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
      const move = federation.table.moves.find(isPending);
      if (move?.id !== this.progress?.moveId)
        this.progress = move && { moveId: move.id, copy: undefined, problem: undefined };
      if (move === undefined && unneeded(federation) === undefined) {
        yield* this.idle.sleep(IDLE_MS);
        continue;
      }
      const result = this.deps.blocks.safeMode.on
        ? IN_SAFE_MODE
        : yield* settle(move === undefined ? this.unshareOne() : this.advance(move));
      if (this.progress !== undefined) this.progress.problem = isFailure(result) ? result : undefined;
      if (!isFailure(result)) continue;
      if (move !== undefined && !isRetriable(result))
        yield* settle(this.end(move.id, MoveState.FAILED, result.message));
      yield* this.pauses.sleep(RETRY_MS);
    }
  }

  private *advance(move: Move): Task<void> {
    const { federation } = this.deps.groups;
    const step = nextStep(federation, move.id);
    if (step !== undefined) yield* this.transfer(move.id, step);
    // Whoever merges wants to set a quota or to make snapshots next.
    else if (move.kind === MoveKind.MERGE && unneeded(federation, move.id)) yield* this.unshareOne(move.id);
    else yield* this.end(move.id, MoveState.DONE);
  }

  /** Copies while the entries are used, until the copy has caught up. Returns early if the move was cancelled. */
  private *transfer(moveId: number, { range, source }: Step): Task<void> {
    const { groups, procedures, startCopy, clock } = this.deps;
    const progress = this.progress as MoveProgress;
    const procedureId = procedures.newId();
    const copy = startCopy({ procedureId, source, target: range.range.owner, range });
    const isWanted = (): boolean =>
      JSON.stringify(nextStep(groups.federation, moveId)) === JSON.stringify({ range, source });
    const advance = (procedure: Procedure): Task<void> => this.copyPage(procedure, moveId, copy, isWanted);
    progress.copy = copy;
    try {
      for (let advancedMs = clock.monotonicMs(); isWanted(); ) {
        const result = yield* settle(procedures.run(advance, undefined, procedureId));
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

  /** Each page takes a turn among the procedures, so no rename takes its entries elsewhere on its way. The last one changes the owner. */
  private *copyPage(procedure: Procedure, moveId: number, copy: Copy, isWanted: () => boolean): Task<void> {
    const { clock } = this.deps;
    const { source, target } = copy.order;
    const range = copy.order.range as DirectoryRange;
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
      directories: withOwner(federation, range),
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
      // Otherwise it is frozen in vain until the former owner has evicted its rows.
      if (groups.states.some(({ status }) => status?.isEvicting)) throw new FailureError(BUSY);
      const part = { intent: Intent.UNSHARE, path: directory.path };
      // From here on its attributes do not change, so the others get the last ones.
      yield* procedure.prepare(ROOT_GROUP, part);
      yield* procedure.prepareEach(groups.numbers.slice(1), part);
      // From now on the directory's owner changes its attributes.
      yield* procedure.decide({ directories: without(federation, directory), exporters: [ROOT_GROUP] });
    });
  }

  /** Returns false if the move has ended before, or does not exist. What it has moved so far stays where it is. */
  end(moveId: number, state: MoveState, reason?: string): Task<boolean> {
    const { procedures, clock, logger } = this.deps;
    return procedures.run(function* (procedure) {
      const { moves } = procedure.federation.table;
      const move = moves.find((each) => each.id === moveId && isPending(each));
      if (move === undefined) return false;
      const ended = { ...move, parts: [], state, reason, endedMs: clock.nowMs() };
      const kept = moves.filter((each) => !isPending(each)).slice(1 - KEPT_MOVES);
      yield* procedure.decide({ moves: [...kept, ended, ...moves.filter((each) => each !== move && isPending(each))] });
      const { path, entries, frozenMs } = move;
      if (reason === undefined)
        logger.info('the move of a subtree has ended', {
          path,
          entries,
          frozenMs,
          isCancelled: state === MoveState.CANCELLED,
        });
      else logger.warn('the move of a subtree has failed', { path, reason });
      return true;
    });
  }
}

export function isPending({ state }: Move): boolean {
  return state === MoveState.PENDING;
}

function isRetriable({ code }: Failure): boolean {
  return code === 'RetriableException' || code === 'StandbyException' || code === 'SafeModeException';
}

/** The first range of a move that its target does not own yet. A directory that was deleted has none. */
function nextStep(federation: Federation, moveId: number): Step | undefined {
  for (const { directory, range } of federation.table.moves.find(({ id }) => id === moveId)?.parts ?? []) {
    const other = federation.shared
      .get(directory)
      ?.ranges.find((each) => each.owner !== range.owner && overlap(each, range));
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

/** A shared directory that is no mount point, has none below it, and is not about to move. */
function unneeded({ shared, table }: Federation, exceptMove?: number): SharedDirectory | undefined {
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
