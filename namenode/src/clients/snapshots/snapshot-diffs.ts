import type { Clock } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import type { SnapshotDiffReportCursorProto, SnapshotDiffReportListingProto } from '@rfs/protocol/messages';
import { type CallContext, hasCallId, type RequestOf } from '@rfs/protocol/service';
import {
  type Caller,
  compareSnapshots,
  type DiffModifiedEntry,
  filterVisibleDiffEntries,
  type PendingSnapshotDiff,
  type StateMachine,
  snapshotReadPermissionScans,
} from '../../namespace/index.js';
import { SCAN_ENTRIES_PER_STEP, type ScanScheduler, type Steps } from '../../runtime/index.js';
import { isEndCursor, type SnapshotDiff, snapshotDiffReportPage } from './diff-reports.js';
import { UnfinishedDiffs } from './unfinished-diffs.js';

/** Two names of snapshots. An empty name means the current state. */
type DiffRequest = RequestOf<'getSnapshotDiffReport'>;
type PermissionScans = ReturnType<typeof snapshotReadPermissionScans>;

/**
 * Compares snapshots, in slices. A diff that is read in pages is computed once, and kept for its caller until the last
 * page. The permissions of its tree are checked again only if something has changed that they depend on.
 */
export class SnapshotDiffService {
  private readonly machine: StateMachine;
  private readonly scans: ScanScheduler;
  private readonly unfinished: UnfinishedDiffs;

  constructor(machine: StateMachine, scans: ScanScheduler, clock: Clock) {
    this.machine = machine;
    this.scans = scans;
    this.unfinished = new UnfinishedDiffs(clock);
  }

  /** Finds all changes that the caller may see. */
  findAll(caller: Caller, request: DiffRequest, done: (found: SnapshotDiff | Failure) => void): void {
    this.compare(caller, request, done, (comparison, checks) => visibleDiff(comparison, checks));
  }

  /** Finds the page at the request's cursor, with at most `limit` entries. */
  findPage(
    caller: Caller,
    request: RequestOf<'getSnapshotDiffReportListing'>,
    context: CallContext,
    limit: number,
    done: (page: SnapshotDiffReportListingProto | Failure) => void,
  ): void {
    this.compare(caller, request, done, (comparison, checks) =>
      this.readPage(caller, clientIdOf(context), comparison, checks, request.cursor, limit),
    );
  }

  /** See `UnfinishedDiffs.expire`. */
  expire(): void {
    this.unfinished.expire();
  }

  /** Resolves the request, and runs `read` on one state. A lack of read permission precedes any other refusal. */
  private compare<Result>(
    caller: Caller,
    { snapshotRoot: path, fromSnapshot, toSnapshot }: DiffRequest,
    done: (result: Result | Failure) => void,
    read: (comparison: PendingSnapshotDiff, checks: PermissionScans) => Steps<Result | Failure>,
  ): void {
    const { tree } = this.machine;
    this.scans.addSnapshotScan(
      (store) => {
        const comparison = compareSnapshots(tree, store, caller, path, fromSnapshot, toSnapshot);
        const checks = snapshotReadPermissionScans(tree, store, caller, path, [toSnapshot, fromSnapshot]);
        const steps = isFailure(comparison) ? firstRefusal(checks, comparison) : read(comparison, checks);
        return {
          step: () => {
            const next = steps.next();
            if (next.done) done(next.value);
            return next.done === true;
          },
        };
      },
      done,
      caller.user,
    );
  }

  /** The first step must run in the state of `comparison`. */
  private *readPage(
    { user, groups, superuser }: Caller,
    clientId: string | undefined,
    comparison: PendingSnapshotDiff,
    checks: PermissionScans,
    cursor: SnapshotDiffReportCursorProto | undefined,
    limit: number,
  ): Steps<SnapshotDiffReportListingProto | Failure> {
    const { appliedIndex, replacementCount, tree } = this.machine;
    const { hasCurrentState } = comparison;
    const rights = [user, groups, superuser, tree.authorizer?.digest];
    const key = JSON.stringify([replacementCount, comparison.key, rights, hasCurrentState && clientId]);
    const passedScans = checks.map((scan) => scan.fingerprint()).join();
    let kept = this.unfinished.get(key);
    // Only the read for which a diff was computed may see an older state than the current one.
    const continuesRead = clientId !== undefined && cursor !== undefined && kept?.nextCursor === cursorText(cursor);
    if (hasCurrentState && kept?.appliedIndex !== appliedIndex && !continuesRead) kept = undefined;
    if (kept?.passedScans === passedScans) for (const scan of checks) scan.skipDescendants();

    const diff = yield* visibleDiff(comparison, checks, kept?.changes);
    if (isFailure(diff)) return diff;
    const page = snapshotDiffReportPage(diff, cursor, limit);
    if (isFailure(page)) return page;
    const next = page.cursor as SnapshotDiffReportCursorProto;
    if (isEndCursor(next)) this.unfinished.delete(key);
    else {
      this.unfinished.set(key, {
        changes: diff.changes,
        appliedIndex: kept?.appliedIndex ?? appliedIndex,
        passedScans,
        nextCursor: cursorText(next),
      });
    }
    return page;
  }
}

/** Checks the permissions, and then computes the changes unless they are `known`. */
function* visibleDiff(
  { root, forwards, hasCurrentState, difference }: PendingSnapshotDiff,
  checks: PermissionScans,
  known?: readonly DiffModifiedEntry[],
): Steps<SnapshotDiff | Failure> {
  const denial = yield* firstRefusal(checks, undefined);
  if (denial !== undefined) return denial;
  while (known === undefined && difference?.step() === false) yield;
  if (difference?.refusal !== undefined) return difference.refusal;
  return {
    root,
    forwards,
    hasCurrentState,
    changes: filterVisibleDiffEntries(known ?? difference?.changes ?? [], checks),
  };
}

/** Runs the scans, the last one first. Returns the first refusal, or `otherwise` if all pass. */
function* firstRefusal<Otherwise>(checks: PermissionScans, otherwise: Otherwise): Steps<Failure | Otherwise> {
  for (const scan of checks.toReversed()) {
    while (!scan.step(SCAN_ENTRIES_PER_STEP)) yield;
    if (scan.refusal !== undefined) return scan.refusal;
  }
  return otherwise;
}

/** Identifies an RPC client. Undefined for HTTP, whose clients share an id and may use any namenode for each page. */
function clientIdOf(context: CallContext): string | undefined {
  return context.protocol === undefined && hasCallId(context)
    ? Buffer.from(context.clientId).toString('hex')
    : undefined;
}

function cursorText({ index, startPath }: SnapshotDiffReportCursorProto): string {
  return `${index} ${Buffer.from(startPath).toString('latin1')}`;
}
