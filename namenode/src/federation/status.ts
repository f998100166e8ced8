import { ROOT_GROUP } from '@rfs/base/ids';
import { hasSubcode } from '@rfs/protocol/exceptions';
import {
  type RfsFederationStatusResponseProto,
  type RfsMountPointProto,
  type RfsMoveProto,
  RfsMoveStateProto,
} from '@rfs/protocol/messages';
import { type Move, MoveState, type Nameservice } from '../generated/mounts.js';
import type { FederationSharedDirectory, FederationState } from '../namespace/index.js';
import { type FederationCoordinator, ownedHashSpacePercent } from './coordinator/index.js';
import type { FederationParticipant } from './participant.js';

const STATES = {
  [MoveState.PENDING]: RfsMoveStateProto.WAITING,
  [MoveState.DONE]: RfsMoveStateProto.DONE,
  [MoveState.CANCELLED]: RfsMoveStateProto.CANCELLED,
  [MoveState.FAILED]: RfsMoveStateProto.FAILED,
};

/**
 * The federation's status for operators. The figures of other nameservices are up to a second old.
 * @param hasPaths if false, everything that contains a path is omitted
 */
export function federationStatus(
  coordinator: FederationCoordinator,
  own: Pick<FederationParticipant, 'status'>,
  hasPaths: boolean,
): RfsFederationStatusResponseProto {
  const { federation, groups } = coordinator;
  const nameservices = federation.numbers.map((number) => {
    const { name, members } = federation.table.nameservices[number] as Nameservice;
    const { status, problem } =
      number === ROOT_GROUP ? { status: own.status(), problem: undefined } : (groups.states[number] ?? {});
    return {
      name,
      members: members.map(({ name, rpc, http }) => ({ name, rpc, http })),
      leader: problem === undefined ? status?.leader : undefined,
      problem: problem?.message,
      isOutdated: problem && hasSubcode(problem, 'OUTDATED_NAMESERVICE'),
      epoch: status?.epoch,
      fileCount: status?.fileCount,
      frozen: (hasPaths && status?.frozen) || [],
    };
  });
  const moves = hasPaths ? federation.table.moves.map((move) => moveOf(coordinator, move)) : [];
  return { ...federationStatusFromMountTable(federation, hasPaths), nameservices, moves };
}

/** The status that follows from the mount table alone, without the moves. */
export function federationStatusFromMountTable(
  federation: FederationState,
  hasPaths: boolean,
): RfsFederationStatusResponseProto {
  const mountPoints = [...federation.shared.values()]
    .filter(({ parent, isMountPoint }) => hasPaths && (parent === undefined || isMountPoint))
    .map((directory) => describeMountPointOwners(federation, directory))
    .sort((one, other) => (one.path < other.path ? -1 : 1));
  const nameservices = federation.table.nameservices
    .filter(({ isRemoved }) => !isRemoved)
    .map(({ name, members }) => ({ name, members, frozen: [] }));
  return { epoch: federation.epoch, nameservices, hasPaths, mountPoints, moves: [], abandoned: federation.abandoned };
}

/** The owners of a shared directory, with their shares of its entries. */
export function describeMountPointOwners(
  federation: FederationState,
  { path, ranges, owners }: FederationSharedDirectory,
): RfsMountPointProto {
  return {
    path,
    owners: owners
      .sort((one, other) => one - other)
      .map((number) => ({
        nameservice: federation.nameOf(number),
        percent: ownedHashSpacePercent(ranges, number),
      })),
  };
}

function moveOf({ federation, migrator }: FederationCoordinator, move: Move): RfsMoveProto {
  const { id, kind, path, user, acceptedMs, endedMs, frozenMs } = move;
  const progress = move.state === MoveState.PENDING && migrator.progress?.moveId === id ? migrator.progress : undefined;
  return {
    id,
    kind,
    path,
    user,
    targets: move.targets.map((number) => federation.nameOf(number)),
    state: progress === undefined ? STATES[move.state] : RfsMoveStateProto.RUNNING,
    acceptedMs,
    endedMs,
    movedEntries: move.entries,
    copiedEntries: progress?.copy?.entryCount ?? 0,
    frozenMs,
    problem: move.reason ?? progress?.problem?.message,
  };
}
