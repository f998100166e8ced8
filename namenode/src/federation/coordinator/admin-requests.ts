import type { Clock } from '@rfs/base/env';
import { FailureError, isFailure, orThrow } from '@rfs/base/failure';
import { MAX_NAMESERVICES, ROOT_GROUP } from '@rfs/base/ids';
import { refusalError } from '@rfs/protocol/exceptions';
import {
  type DirectoryRange,
  type EntryRecord,
  Intent,
  type MountedDirectory,
  type Move,
  MoveKind,
  MoveState,
  type NameserviceMember,
} from '../../generated/mounts.js';
import {
  checkNoMigrationTrial,
  exportApacheSecretManagerState,
  type FederationSharedDirectory,
  type FederationState,
  findOwningNameservice,
  fullHashRange,
  isValidPathName,
  removedNameserviceRefusal,
  type StateMachine,
  splitPath,
} from '../../namespace/index.js';
import { settleTask, type Task } from '../../runtime/index.js';
import { mountDirectoriesAfterSharing, planHashRangeSplits } from './mount-table-edits.js';
import type { NameserviceSynchronizer } from './nameservice-synchronizer.js';
import type { TwoPhaseProcedure } from './procedures.js';
import { isSubtreeMovePending } from './subtree-migrator.js';

/**
 * The maximum number of pending moves. They are stored in the mount table, which every decision sends to every
 * nameservice.
 */
const MAX_PENDING_MOVES = 64;

/** The user name recorded for the controller's moves. */
export const CONTROLLER_USER_NAME = 'the controller';

/** A move requested by an operator or by the controller. */
export type SubtreeMoveRequest = { readonly path: string; readonly user: string } & (
  | { readonly kind: typeof MoveKind.MOVE; readonly nameservice: string }
  | { readonly kind: typeof MoveKind.MERGE | typeof MoveKind.SPREAD }
);

export interface CoordinatorRequestDeps {
  readonly machine: StateMachine;
  readonly groups: NameserviceSynchronizer;
  readonly clock: Clock;
}

/** The error for an invalid request. */
export function illegalArgumentRefusal(text: string): FailureError {
  return refusalError('HadoopIllegalArgumentException', text);
}

/**
 * Whether a user's call may trigger a move. Half of the slots are reserved for operators, and each user gets one slot.
 */
export function mayUserTriggerSubtreeMove({ table }: FederationState, user: string): boolean {
  const pending = table.moves.filter(isSubtreeMovePending);
  return pending.length < MAX_PENDING_MOVES / 2 && !pending.some((move) => move.user === user);
}

/** Requests the member list of a new Raft group from one of its namenodes. */
export function* fetchNewGroupMembers(
  groups: NameserviceSynchronizer,
  contact: NameserviceMember,
): Task<NameserviceMember[]> {
  const response = yield* settleTask(
    groups.request({ name: `at ${contact.rpc}`, members: [contact] }, 'introduce', {}),
  );
  if (!isFailure(response)) return response.members;
  throw illegalArgumentRefusal(
    `${response.message}. Its namenodes must be running, and must have the cluster secret of the root group`,
  );
}

/**
 * Adds an empty Raft group as a nameservice, and assigns it half of a range of each spread directory. Returns its name.
 */
export function* addNameservice(
  { machine, groups, clock }: CoordinatorRequestDeps,
  procedure: TwoPhaseProcedure,
  contact: NameserviceMember[],
  user: string,
): Task<string> {
  const { federation } = procedure;
  const { nameservices, moves } = federation.table;
  const { name, clusterId, members, epoch, preparedId } = yield* groups.request(
    { name: `at ${contact.map(({ rpc }) => rpc)}`, members: contact },
    'status',
    {},
  );
  if (name === '' || clusterId !== machine.identity?.clusterId) {
    throw illegalArgumentRefusal(
      `The namenode at ${contact[0]?.rpc} already has its own file system. Start a new namenode with rfs.federation.root`,
    );
  }
  const known = nameservices.find((each) => each.name === name);
  if (known?.isRemoved) throw new FailureError(removedNameserviceRefusal(name));
  if (known !== undefined) {
    if (epoch > 0 || preparedId !== undefined) return name;
    throw illegalArgumentRefusal(`A nameservice ${name} already exists. Give the new one another dfs.nameservice.id`);
  }
  if (nameservices.length >= MAX_NAMESERVICES)
    throw illegalArgumentRefusal(
      `A federation can have at most ${MAX_NAMESERVICES} nameservices, including removed ones`,
    );
  checkMayFederate(machine);
  const added = { name, members };
  yield* procedure.prepare(added, { intent: Intent.JOIN });
  const spread = [...federation.shared.values()].filter(({ ranges }) => ranges.length > 1);
  const parts = spread.flatMap((directory) => planHashRangeSplits(directory, [nameservices.length]));
  const path = spread.length === 1 ? (spread[0] as FederationSharedDirectory).path : 'spread directories';
  const split =
    parts.length === 0
      ? []
      : [createPendingSubtreeMove(federation, { kind: MoveKind.SPREAD, path, user }, parts, clock)];
  yield* procedure.decide({ nameservices: [...nameservices, added], moves: [...moves, ...split] });
  return name;
}

/** Fails during a trial, or while Apache's tokens are valid: only this nameservice has the keys to verify them. */
function checkMayFederate({ tree: { store }, state }: StateMachine): void {
  orThrow(checkNoMigrationTrial(store, 'several nameservices with one block pool'));
  const { length } = exportApacheSecretManagerState(store).tokens.filter(({ expiryMs }) => expiryMs >= state.timeMs);
  if (length === 0) return;
  throw illegalArgumentRefusal(
    `Delegation tokens from before the end of the trial are still valid (${length}), and would not work in another ` +
      'nameservice. Wait until they expire, or cancel them: see "rfs token list"',
  );
}

/** Adds a move to the mount table, and shares the move's directory if necessary. Returns the id of the move. */
export function* acceptSubtreeMove(
  { groups, clock }: CoordinatorRequestDeps,
  procedure: TwoPhaseProcedure,
  request: SubtreeMoveRequest,
): Task<number> {
  const { federation } = procedure;
  const { moves } = federation.table;
  const components = splitPath(request.path);
  if (federation.table.nameservices.length < 2)
    throw illegalArgumentRefusal('The filesystem has only one nameservice. Add one with "rfs federation add"');
  if (!isValidPathName(request.path) || components[0] === '.reserved')
    throw illegalArgumentRefusal(`${request.path} is not a plain absolute path`);
  if (moves.filter(isSubtreeMovePending).length >= MAX_PENDING_MOVES)
    throw illegalArgumentRefusal(`${MAX_PENDING_MOVES} moves are already queued`);
  const target = request.kind === MoveKind.MOVE ? requireNameserviceNumber(federation, request.nameservice) : undefined;
  const last = moves.at(-1);
  // Detect a retry: the response to an earlier attempt may have been lost.
  if (
    last &&
    isSubtreeMovePending(last) &&
    last.kind === request.kind &&
    last.path === request.path &&
    (target ?? last.targets[0]) === last.targets[0]
  )
    return last.id;
  const shared = federation.sharedAt(components);
  if (shared === undefined && request.kind === MoveKind.MERGE)
    throw illegalArgumentRefusal(`${request.path} is not a mount point, and has none below it`);
  const owner = federation.ownerOf(components);
  const added =
    shared === undefined
      ? yield* prepareSharedDirectory(groups, procedure, owner, { intent: Intent.SHARE, path: request.path })
      : [];
  const directories = mountDirectoriesAfterSharing(federation, added, owner, undefined);
  const top = shared ?? (directories.at(-1) as MountedDirectory);
  const parts =
    request.kind === MoveKind.SPREAD
      ? planHashRangeSplits(top, groups.numbers)
      : shared === undefined
        ? [{ directory: top.id, range: fullHashRange(target as number) }]
        : wholeDirectories(shared, target);
  const move = createPendingSubtreeMove(federation, request, parts, clock);
  const isAutomatic = request.user === CONTROLLER_USER_NAME;
  const marked = directories.map((each) => (each.id === top.id ? { ...each, isAutomatic } : each));
  // From now on, the root group handles attribute changes of the added directories.
  const exporters = added.length > 0 && owner !== ROOT_GROUP ? [owner] : [];
  yield* procedure.decide({ directories: marked, added, moves: [...moves, move], exporters });
  return move.id;
}

/** Throws HadoopIllegalArgumentException for an unknown or a removed nameservice. */
export function requireNameserviceNumber(federation: FederationState, name: string): number {
  const names = federation.numbers.map((number) => federation.nameOf(number));
  const number = federation.numbers[names.indexOf(name)];
  if (number !== undefined) return number;
  throw illegalArgumentRefusal(`There is no nameservice ${name}. There are ${names.join(', ')}`);
}

/** Prepares all nameservices to share a directory of `owner`. Returns the directories that become shared. */
export function* prepareSharedDirectory(
  groups: NameserviceSynchronizer,
  procedure: TwoPhaseProcedure,
  owner: number,
  fields: Parameters<TwoPhaseProcedure['prepare']>[1],
): Task<EntryRecord[]> {
  yield* procedure.needs(groups.numbers);
  const { directories } = yield* procedure.prepare(owner, fields);
  const others = groups.numbers.filter((number) => number !== owner);
  yield* procedure.prepareEach(others, { intent: Intent.COPY_SHARED, directories });
  return directories;
}

/**
 * The ranges that a move or a merge reassigns. A move to `target` leaves nested mount points in place. A merge assigns
 * everything to the owner of the directory's own entry.
 */
function wholeDirectories(top: FederationSharedDirectory, target: number | undefined): DirectoryRange[] {
  const range = fullHashRange(
    target ?? (top.parent === undefined ? ROOT_GROUP : findOwningNameservice(top.parent.ranges, top.name)),
  );
  const found = [top];
  for (const { children } of found) {
    for (const child of children.values()) if (target === undefined || !child.isMountPoint) found.push(child);
  }
  return found.map(({ id }) => ({ directory: id, range }));
}

/** Creates a pending move, to be added by the next decision. */
export function createPendingSubtreeMove(
  { epoch }: FederationState,
  { kind, path, user }: Pick<Move, 'kind' | 'path' | 'user'>,
  parts: DirectoryRange[],
  clock: Clock,
): Move {
  const targets = [...new Set(parts.map(({ range }) => range.owner))];
  return {
    id: epoch + 1,
    kind,
    path,
    user,
    parts,
    targets,
    state: MoveState.PENDING,
    acceptedMs: clock.nowMs(),
    entries: 0,
    frozenMs: 0,
  };
}
