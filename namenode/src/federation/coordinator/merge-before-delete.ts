// The entries of a shared directory are divided among nameservices, and could not be undeleted atomically. With
// rfs.delete.retention, such a directory is therefore merged into one nameservice before it is deleted. The client's
// call is retried until it can run as an ordinary delete.

import { type Failure, FailureError } from '@rfs/base/failure';
import { failure, refusalError } from '@rfs/protocol/exceptions';
import { MoveKind, MoveState } from '../../generated/mounts.js';
import { type FederationSharedDirectory, type FederationState, PROCEDURE_BUSY_REFUSAL } from '../../namespace/index.js';
import type { Task } from '../../runtime/index.js';
import { acceptSubtreeMove, type CoordinatorRequestDeps, mayUserTriggerSubtreeMove } from './admin-requests.js';
import type { TwoPhaseProcedure } from './procedures.js';
import { isSubtreeMovePending } from './subtree-migrator.js';

/** For this long after a merge has failed, deletes return its error. After that, the merge is tried again. */
const FAILURE_MS = 60_000;

/** True from the start of a merge until the directory is no longer shared. */
export function isSharedDirectoryMerging({ table }: FederationState, directory: FederationSharedDirectory): boolean {
  const isMerge = table.moves.some(
    (move) => isSubtreeMovePending(move) && move.kind === MoveKind.MERGE && move.path === directory.path,
  );
  return isMerge || !directory.subtree().some(({ isMountPoint }) => isMountPoint);
}

export function mergeInProgressRefusal(path: string): Failure {
  const text = `${path} is being merged into one nameservice, so that its deletion can be undone`;
  return failure('RetriableException', `${text}. Try again when "rfs federation status" shows no move`);
}

/** Requests the merge, after every nameservice has verified that the user may delete its entries. */
export function* mergeDirectoryBeforeDelete(
  deps: CoordinatorRequestDeps,
  procedure: TwoPhaseProcedure,
  path: string,
  user: string,
): Task<void> {
  const { federation } = procedure;
  const last = federation.table.moves.findLast((move) => move.kind === MoveKind.MERGE && move.path === path);
  if (last?.state === MoveState.FAILED && deps.clock.nowMs() - (last.endedMs ?? 0) < FAILURE_MS) {
    const text = `With rfs.delete.retention, ${path} must be in one nameservice before it is deleted`;
    throw refusalError('IOException', `${text}. Its merge has failed: ${last.reason}`);
  }
  if (!mayUserTriggerSubtreeMove(federation, user)) throw new FailureError(PROCEDURE_BUSY_REFUSAL);
  yield* acceptSubtreeMove(deps, procedure, { kind: MoveKind.MERGE, path, user });
}
