import { type Failure, FailureError } from '@rfs/base/failure';
import { isPathWithin } from '@rfs/base/text';
import { refusalError } from '@rfs/protocol/exceptions';
import type { RequestOf } from '@rfs/protocol/service';
import { type EntryRecord, Intent, MoveKind, MoveState } from '../../generated/mounts.js';
import {
  type Caller,
  type FederationSharedDirectory,
  type FederationState,
  fullHashRange,
  inodeIdOfTransferRecord,
  PROCEDURE_BUSY_REFUSAL,
  splitPath,
} from '../../namespace/index.js';
import type { Task } from '../../runtime/index.js';
import {
  type CoordinatorRequestDeps,
  createPendingSubtreeMove,
  mayUserTriggerSubtreeMove,
  prepareSharedDirectory,
} from './admin-requests.js';
import { mountDirectoriesAfterSharing, userNameUnlessSuperuser } from './mount-table-edits.js';
import type { TwoPhaseProcedure } from './procedures.js';

/** The trash directory for the deletions in one subtree, and the nameservice that owns the subtree. */
interface TrashMount {
  readonly path: readonly string[];
  readonly target: number;
}

/**
 * Requests a move that assigns a directory of the caller's trash to the nameservice of an entry that cannot leave that
 * nameservice, for example because it is in a snapshot. Hadoop's client chooses the trash path itself
 * (TrashPolicyDefault.moveToTrash), so the trash path must move instead of the entry. After the move, the rename is
 * local to one nameservice. Throws `refusal` if a move does not help, and a RetriableException while the call must
 * wait.
 */
export function* requestTrashSubtreeMove(
  { groups, clock, maxRenamedEntries: maxEntries }: CoordinatorRequestDeps & { readonly maxRenamedEntries: number },
  procedure: TwoPhaseProcedure,
  caller: Caller,
  request: RequestOf<'rename2'>,
  refusal: Failure,
): Task<void> {
  const { federation } = procedure;
  const { moves } = federation.table;
  const { user } = caller;
  const mount = trashMountOf(federation, splitPath(request.src), splitPath(request.dst));
  if (mount === undefined) throw new FailureError(refusal);
  const path = `/${mount.path.join('/')}`;
  const owner = federation.ownerOf(mount.path);
  const isOwn = (move: { readonly user: string; readonly path: string }): boolean =>
    move.user === user && isPathWithin(path, move.path);
  const hasMoved = federation.ownerOf(splitPath(request.dst)) === mount.target;
  if (hasMoved || !mayUserTriggerSubtreeMove(federation, user)) throw new FailureError(PROCEDURE_BUSY_REFUSAL);
  const last = moves.at(-1);
  if (last?.state === MoveState.FAILED && isOwn(last))
    throw refusalError('IOException', `${refusal.message}. A move of ${last.path} has failed: ${last.reason}`);
  if (owner === mount.target || federation.sharedAt(mount.path) !== undefined) throw new FailureError(refusal);

  const added = yield* prepareSharedDirectory(groups, procedure, owner, {
    intent: Intent.SHARE_TRASH,
    path,
    user,
    maxEntries,
  });
  const depth = (federation.deepest(mount.path) as FederationSharedDirectory).components.length + added.length;
  const moved = { kind: MoveKind.MOVE, path: `/${mount.path.slice(0, depth).join('/')}`, user };
  const part = { directory: inodeIdOfTransferRecord(added.at(-1) as EntryRecord), range: fullHashRange(mount.target) };
  yield* procedure.decide({
    directories: mountDirectoriesAfterSharing(federation, added, owner, userNameUnlessSuperuser(caller)),
    added,
    moves: [...moves, createPendingSubtreeMove(federation, moved, [part], clock)],
    exporters: [owner],
  });
}

/**
 * Finds the trash directory that corresponds to the largest single-owner subtree around the source, so that one mount
 * point serves all later deletions in that subtree. A trash reproduces the original paths of its entries.
 */
function trashMountOf(
  federation: FederationState,
  source: readonly string[],
  destination: readonly string[],
): TrashMount | undefined {
  const above = federation.deepest(source) as FederationSharedDirectory;
  const depth = above.components.length + (above.isUndivided ? 0 : 1);
  if (source[0] === '.reserved' || above.components.length === source.length) return undefined;
  const path = destination.slice(0, -Math.max(1, source.length - depth));
  return path.includes('.Trash') ? { path, target: federation.ownerOf(source) } : undefined;
}
