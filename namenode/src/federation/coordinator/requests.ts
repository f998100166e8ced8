import type { Clock } from '@rfs/base/env';
import { FailureError, isFailure, orThrow } from '@rfs/base/failure';
import { MAX_NAMESERVICES, ROOT_GROUP } from '@rfs/base/ids';
import { failure } from '@rfs/protocol/exceptions';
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
  apacheSecrets,
  checkNoTrial,
  type Federation,
  isValidName,
  ownerIn,
  removedNameservice,
  type SharedDirectory,
  type StateMachine,
  splitPath,
  wholeRange,
} from '../../namespace/index.js';
import { settle, type Task } from '../../runtime/index.js';
import type { Groups } from './groups.js';
import type { Procedure } from './procedures.js';
import { isPending } from './subtree-migrator.js';
import { splits, withShared } from './tables.js';

/** The most moves that wait. They are part of the table, which every decision sends to every group. */
const MAX_PENDING_MOVES = 64;

/** The user of the controller's moves. */
export const CONTROLLER = 'the controller';

/** What an operator or the controller asks for. */
export type MoveRequest = { readonly path: string; readonly user: string } & (
  | { readonly kind: typeof MoveKind.MOVE; readonly nameservice: string }
  | { readonly kind: typeof MoveKind.MERGE | typeof MoveKind.SPREAD }
);

export interface RequestDeps {
  readonly machine: StateMachine;
  readonly groups: Groups;
  readonly clock: Clock;
}

/** The refusal of a request that cannot be right. */
export function illegal(text: string): FailureError {
  return new FailureError(failure('HadoopIllegalArgumentException', text));
}

/** Whether a user's call may cause a move. Half of the places are left to operators, and a user has one. */
export function hasRoomForMoveOf({ table }: Federation, user: string): boolean {
  const pending = table.moves.filter(isPending);
  return pending.length < MAX_PENDING_MOVES / 2 && !pending.some((move) => move.user === user);
}

/** Asks one namenode of a group for all of them. */
export function* membersOfNewGroup(groups: Groups, contact: NameserviceMember): Task<NameserviceMember[]> {
  const answer = yield* settle(groups.ask({ name: `at ${contact.rpc}`, members: [contact] }, 'introduce', {}));
  if (!isFailure(answer)) return answer.members;
  throw illegal(`${answer.message}. Its namenodes must run, and have the cluster secret of the root group`);
}

/** Makes an empty group a nameservice, and gives it half of a range of each spread directory. Returns its name. */
export function* addNameservice(
  { machine, groups, clock }: RequestDeps,
  procedure: Procedure,
  contact: NameserviceMember[],
  user: string,
): Task<string> {
  const { federation } = procedure;
  const { nameservices, moves } = federation.table;
  const { name, clusterId, members, epoch, preparedId } = yield* groups.ask(
    { name: `at ${contact.map(({ rpc }) => rpc)}`, members: contact },
    'status',
    {},
  );
  if (name === '' || clusterId !== machine.identity?.clusterId) {
    throw illegal(
      `The namenode at ${contact[0]?.rpc} has a filesystem of its own. Start a new one with rfs.federation.root`,
    );
  }
  const known = nameservices.find((each) => each.name === name);
  if (known?.isRemoved) throw new FailureError(removedNameservice(name));
  if (known !== undefined) {
    if (epoch > 0 || preparedId !== undefined) return name;
    throw illegal(`There is a nameservice ${name} already. Give the new one another dfs.nameservice.id`);
  }
  if (nameservices.length >= MAX_NAMESERVICES)
    throw illegal(`A federation has at most ${MAX_NAMESERVICES} nameservices, with the removed ones`);
  checkMayFederate(machine);
  const added = { name, members };
  yield* procedure.prepare(added, { intent: Intent.JOIN });
  const spread = [...federation.shared.values()].filter(({ ranges }) => ranges.length > 1);
  const parts = spread.flatMap((directory) => splits(directory, [nameservices.length]));
  const path = spread.length === 1 ? (spread[0] as SharedDirectory).path : 'spread directories';
  const split = parts.length === 0 ? [] : [newMove(federation, { kind: MoveKind.SPREAD, path, user }, parts, clock)];
  yield* procedure.decide({ nameservices: [...nameservices, added], moves: [...moves, ...split] });
  return name;
}

/** Only this nameservice has the keys of Apache's tokens, so the others could not verify them. */
function checkMayFederate({ tree: { store }, state }: StateMachine): void {
  orThrow(checkNoTrial(store, 'several nameservices with one block pool'));
  const { length } = apacheSecrets(store).tokens.filter(({ expiryMs }) => expiryMs >= state.timeMs);
  if (length === 0) return;
  throw illegal(
    `Delegation tokens from before the end of the trial are still valid (${length}), and would not work in another ` +
      'nameservice. Wait until they expire, or cancel them: see "rfs token list"',
  );
}

/** Puts a move into the table, and shares its directory if necessary. Returns the id of the move. */
export function* acceptMove({ groups, clock }: RequestDeps, procedure: Procedure, request: MoveRequest): Task<number> {
  const { federation } = procedure;
  const { moves } = federation.table;
  const components = splitPath(request.path);
  if (federation.table.nameservices.length < 2)
    throw illegal('The filesystem has only one nameservice. Add one with "rfs federation add"');
  if (!isValidName(request.path) || components[0] === '.reserved')
    throw illegal(`${request.path} is not a plain absolute path`);
  if (moves.filter(isPending).length >= MAX_PENDING_MOVES) throw illegal(`${MAX_PENDING_MOVES} moves wait already`);
  const target = request.kind === MoveKind.MOVE ? numberOf(federation, request.nameservice) : undefined;
  const last = moves.at(-1);
  // The answer to an earlier attempt may have been lost.
  if (
    last &&
    isPending(last) &&
    last.kind === request.kind &&
    last.path === request.path &&
    (target ?? last.targets[0]) === last.targets[0]
  )
    return last.id;
  const shared = federation.sharedAt(components);
  if (shared === undefined && request.kind === MoveKind.MERGE)
    throw illegal(`${request.path} is no mount point, and has none below it`);
  const owner = federation.ownerOf(components);
  const added =
    shared === undefined ? yield* share(groups, procedure, owner, { intent: Intent.SHARE, path: request.path }) : [];
  const directories = withShared(federation, added, owner, undefined);
  const top = shared ?? (directories.at(-1) as MountedDirectory);
  const parts =
    request.kind === MoveKind.SPREAD
      ? splits(top, groups.numbers)
      : shared === undefined
        ? [{ directory: top.id, range: wholeRange(target as number) }]
        : wholeDirectories(shared, target);
  const move = newMove(federation, request, parts, clock);
  const isAutomatic = request.user === CONTROLLER;
  const marked = directories.map((each) => (each.id === top.id ? { ...each, isAutomatic } : each));
  // From now on the root group changes the attributes of the added directories.
  const exporters = added.length > 0 && owner !== ROOT_GROUP ? [owner] : [];
  yield* procedure.decide({ directories: marked, added, moves: [...moves, move], exporters });
  return move.id;
}

/** Throws HadoopIllegalArgumentException for an unknown or a removed nameservice. */
export function numberOf(federation: Federation, name: string): number {
  const names = federation.numbers.map((number) => federation.nameOf(number));
  const number = federation.numbers[names.indexOf(name)];
  if (number !== undefined) return number;
  throw illegal(`There is no nameservice ${name}. There are ${names.join(', ')}`);
}

/** Prepares all groups to share a directory of `owner`. Returns the directories that become shared. */
export function* share(
  groups: Groups,
  procedure: Procedure,
  owner: number,
  part: Parameters<Procedure['prepare']>[1],
): Task<EntryRecord[]> {
  yield* procedure.needs(groups.numbers);
  const { directories } = yield* procedure.prepare(owner, part);
  const others = groups.numbers.filter((number) => number !== owner);
  yield* procedure.prepareEach(others, { intent: Intent.COPY_SHARED, directories });
  return directories;
}

/** A move to `target` leaves the mount points below where they are. A merge gives everything to the owner of the directory's entry. */
function wholeDirectories(top: SharedDirectory, target: number | undefined): DirectoryRange[] {
  const range = wholeRange(target ?? (top.parent === undefined ? ROOT_GROUP : ownerIn(top.parent.ranges, top.name)));
  const found = [top];
  for (const { children } of found) {
    for (const child of children.values()) if (target === undefined || !child.isMountPoint) found.push(child);
  }
  return found.map(({ id }) => ({ directory: id, range }));
}

/** A move that the next decision accepts. */
export function newMove(
  { epoch }: Federation,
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
