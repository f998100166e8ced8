import { isPathWithin } from '@rfs/base/text';
import { CONTROLLER_USER_NAME } from '@rfs/namenode/federation';
import { MoveKind, MoveState } from '@rfs/namenode/generated/mounts';
import type { ClusterState, PastSubtreeMove } from './cluster-state.js';

// Multiples of the stabilization window, which is a minute by default. These times count from the end of a move in the mount table, so
// they hold across a failover.
/** After any move, until the load reports show its effect. */
const COOL_DOWN = 4;
/** Before the controller may undo one of its own moves. */
const REST = 60;
/** Before the controller may undo an operator's move, or retry a failed or cancelled move. */
export const MOVE_PROTECTION_WINDOWS = 1440;

export function isInMoveCooldown({ moves, settings, nowMs }: ClusterState): boolean {
  return moves.some(({ endedMs = nowMs }) => nowMs - endedMs < COOL_DOWN * settings.stabilizationWindowMs);
}

/** False for an operator's mount point, and while an earlier move protects the path. */
export function mayMoveSubtree(
  { federation, moves, settings, nowMs }: ClusterState,
  components: readonly string[],
): boolean {
  const shared = federation.sharedAt(components);
  if (shared?.isMountPoint && !shared.isAutomatic) return false;
  const path = `/${components.join('/')}`;
  return moves.every(
    (move) => nowMs - (move.endedMs ?? nowMs) >= protectionBy(move, path) * settings.stabilizationWindowMs,
  );
}

function protectionBy({ kind, path: moved, user, state }: PastSubtreeMove, path: string): number {
  if (state !== MoveState.DONE) return path === moved ? MOVE_PROTECTION_WINDOWS : 0;
  const isUndone = isPathWithin(moved, path) || (kind === MoveKind.MERGE && isPathWithin(path, moved));
  if (!isUndone) return 0;
  return user === CONTROLLER_USER_NAME ? REST : MOVE_PROTECTION_WINDOWS;
}
