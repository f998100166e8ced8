import type { Clock } from '@rfs/base/env';
import { FailureError, isFailure } from '@rfs/base/failure';
import { ROOT_GROUP } from '@rfs/base/ids';
import type { RfsMountPointProto } from '@rfs/protocol/messages';
import type { RequestOf, ResponseOf } from '@rfs/protocol/service';
import { type DirectoryRange, Intent, MoveKind, MoveState, type Nameservice } from '../../generated/mounts.js';
import { assignHashRange, type FederationState, PROCEDURE_BUSY_REFUSAL } from '../../namespace/index.js';
import { settleTask, type Task } from '../../runtime/index.js';
import { createPendingSubtreeMove, illegalArgumentRefusal, requireNameserviceNumber } from './admin-requests.js';
import { ownedHashSpacePercent } from './mount-table-edits.js';
import type { NameserviceSynchronizer } from './nameservice-synchronizer.js';
import type { TwoPhaseProcedure, TwoPhaseProcedureRunner } from './procedures.js';
import { isSubtreeMovePending, type SubtreeMigrator } from './subtree-migrator.js';

type Request = RequestOf<'rfsRemoveNameservice'>;
type Response = ResponseOf<'rfsRemoveNameservice'>;

interface RemovalDeps {
  readonly groups: NameserviceSynchronizer;
  readonly procedures: TwoPhaseProcedureRunner;
  readonly migrator: Pick<SubtreeMigrator, 'end'>;
  readonly clock: Clock;
}

/**
 * Removes a nameservice that owns no entries. Otherwise starts a move of all its entries to the root group or, if the
 * request declares the nameservice lost, assigns its ranges to the root group without their entries.
 */
export function* removeNameservice(
  deps: RemovalDeps,
  federation: FederationState,
  request: Request,
  user: string,
): Task<Response> {
  const { groups, procedures, migrator, clock } = deps;
  const { name, isLost, isConfirmed, deletesBlocks } = request;
  const removed = federation.table.nameservices.findIndex((each) => each.isRemoved && each.name === name);
  if (removed >= 0) {
    if (deletesBlocks && isConfirmed) yield* procedures.run((procedure) => decideRemoval(procedure, removed, false));
    return { lost: [] };
  }
  const number = requireNameserviceNumber(federation, name);
  if (number === ROOT_GROUP)
    throw illegalArgumentRefusal(
      `${name} is the root group, and cannot be removed. If it is lost, restore it with "rfs restore FILE"`,
    );
  const status = yield* settleTask(groups.request(number, 'status', {}));
  const isResponsive = !isFailure(status) && status.name === name;
  if (isLost && isResponsive)
    throw illegalArgumentRefusal(
      `${name} is not lost: its leader ${status.leader} responds. Omit --lost, or stop all its namenodes`,
    );
  if (isLost && !isConfirmed) return { lost: sharesOf(federation, number) };
  if (!isLost && !isResponsive && rangesOf(federation, number).length > 0) {
    throw illegalArgumentRefusal(
      `${name} does not respond, so its entries cannot be moved. Start it, restore it with "rfs restore FILE", or ` +
        `discard its files with "rfs federation remove ${name} --lost"`,
    );
  }

  const path = `all of ${name}`;
  for (const move of federation.table.moves.filter(isSubtreeMovePending)) {
    const isFromIt = move.parts.some(({ directory }) => federation.shared.get(directory)?.owners.includes(number));
    if (move.targets.includes(number) || (isLost && isFromIt)) yield* migrator.end(move.id, MoveState.CANCELLED);
  }
  return yield* procedures.run<Response>(function* (procedure) {
    const now = procedure.federation;
    const { moves } = now.table;
    const parts = rangesOf(now, number);
    if (moves.some((move) => isSubtreeMovePending(move) && move.targets.includes(number)))
      throw new FailureError(PROCEDURE_BUSY_REFUSAL);
    if (parts.length === 0 && isResponsive) yield* refuseRetained(groups, number);
    if (parts.length === 0 || isLost) {
      if (parts.length > 0) yield* procedure.prepare(ROOT_GROUP, { intent: Intent.INHERIT });
      yield* decideRemoval(procedure, number, isLost === true && !deletesBlocks);
      return { lost: sharesOf(now, number) };
    }
    const running = moves.find((move) => isSubtreeMovePending(move) && move.path === path);
    const move = running ?? createPendingSubtreeMove(now, { kind: MoveKind.MOVE, path, user }, parts, clock);
    if (running === undefined) yield* procedure.decide({ moves: [...moves, move] });
    return { moveId: move.id, lost: [] };
  });
}

/** Fails if the nameservice still has retained entries, which do not move and would be lost. */
function* refuseRetained(groups: NameserviceSynchronizer, number: number): Task<void> {
  const { count } = yield* groups.request(number, 'countRetained', {});
  if (count === 0) return;
  throw illegalArgumentRefusal(
    `${groups.federation.nameOf(number)} owns nothing any more, but retains ${count} deleted entries. Run this again after ` +
      'rfs.delete.retention, or purge them with "rfs dfsadmin -purgeDeleted PATH"',
  );
}

function decideRemoval(procedure: TwoPhaseProcedure, number: number, keepsBlocks: boolean): Task<void> {
  const { federation } = procedure;
  const parts = rangesOf(federation, number);
  const directories = federation.table.directories.map((each) => {
    const given = parts.filter(({ directory }) => directory === each.id);
    return { ...each, ranges: given.reduce((ranges, { range }) => assignHashRange(ranges, range), each.ranges) };
  });
  const removed: Nameservice = { name: federation.nameOf(number), members: [], isRemoved: true, keepsBlocks };
  return procedure.decide({ nameservices: federation.table.nameservices.with(number, removed), directories });
}

/** The ranges of a nameservice, with the root group as their next owner. */
function rangesOf({ table }: FederationState, number: number): DirectoryRange[] {
  return table.directories.flatMap(({ id, ranges }) =>
    ranges
      .filter(({ owner }) => owner === number)
      .map((range) => ({ directory: id, range: { ...range, owner: ROOT_GROUP } })),
  );
}

function sharesOf(federation: FederationState, number: number): RfsMountPointProto[] {
  const nameservice = federation.nameOf(number);
  return [...federation.shared.values()]
    .filter(({ owners }) => owners.includes(number))
    .map(({ path, ranges }) => ({ path, owners: [{ nameservice, percent: ownedHashSpacePercent(ranges, number) }] }));
}
