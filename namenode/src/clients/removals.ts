import type { Failure } from '@rfs/base/failure';
import type { RequestOf } from '@rfs/protocol/service';
import {
  type Caller,
  CommandKind,
  checkPathLength,
  isStillValid,
  type StateMachine,
  type SubtreeCheck,
  scanBeforeRemoval,
} from '../namespace/index.js';
import { type ClientScans, ReplyingSink, SCAN_ENTRIES } from '../runtime/index.js';
import type { Calls } from './call.js';
import { beginRepair, type RepairDeps } from './repair.js';
import { type ChangeDeps, nothing, verdict } from './simple-change.js';

export interface RemovalDeps extends ChangeDeps {
  readonly machine: StateMachine;
  readonly scans: ClientScans;
}

/** How often a tree that keeps changing is scanned. Then the command is refused, and the client may try again. */
const MAX_SCANS = 5;

/** The options as Java prints them (Options.Rename). */
function renameCommand({ overwriteDest, moveToTrash }: RequestOf<'rename2'>): string {
  const options = [...(overwriteDest ? ['OVERWRITE'] : []), ...(moveToTrash === true ? ['TO_TRASH'] : [])];
  return `rename (options=[${options.join(', ') || 'NONE'}])`;
}

/** The changes that may remove a whole tree. */
export const removals = {
  delete: {
    route: 'AT_MOST_ONCE',
    target: ({ src }) => ({ path: src, reach: 'SUBTREE' }),
    audit: { command: 'delete', source: ({ src }) => src, allowed: ({ result }) => result },
    handler: (deps, request, context, caller, sink) => {
      const { src, recursive, rfsIfVersion: ifVersion } = request;
      const propose = (subtreeCheck?: SubtreeCheck): void => {
        const command = { path: src, recursive, subtreeCheck, ifVersion, ifUnchanged: request.rfsIfUnchanged };
        deps.proposer.propose(CommandKind.DELETE, command, caller, context, new ReplyingSink(sink, verdict));
      };
      const refusal =
        deps.checkStartup(() => `Cannot delete ${src}`, { context, kind: CommandKind.DELETE }) ??
        (request.rfsIsRepair ? beginRepair(deps, caller, src, request.rfsIfUnchanged?.version) : undefined);
      if (refusal !== undefined) sink.fail(refusal);
      else if (recursive) checkRemoval(deps, caller, src, propose, (denied) => sink.fail(denied));
      else propose();
    },
  },
  /** A move to the trash needs the same permissions as a delete (HDFS-8312). */
  rename2: {
    route: 'AT_MOST_ONCE',
    target: ({ src }) => ({ path: src, reach: 'SUBTREE' }),
    audit: { command: renameCommand, source: ({ src }) => src, destination: ({ dst }) => dst, shown: 'DESTINATION' },
    handler: (deps, request, context, caller, sink) => {
      const { src, dst, overwriteDest: overwrite, moveToTrash = false, rfsIfVersion: ifVersion } = request;
      const propose = (subtreeCheck?: SubtreeCheck): void => {
        const command = {
          source: src,
          destination: dst,
          overwrite,
          toTrash: moveToTrash,
          subtreeCheck,
          ifVersion,
          ifUnchanged: request.rfsIfUnchanged,
        };
        deps.proposer.propose(CommandKind.RENAME2, command, caller, context, new ReplyingSink(sink, nothing));
      };
      const refusal =
        checkPathLength(dst, 'rename') ??
        deps.checkStartup(() => `Cannot rename ${src}`, { context, kind: CommandKind.RENAME2 });
      if (refusal !== undefined) sink.fail(refusal);
      else if (moveToTrash) checkRemoval(deps, caller, src, propose, (denied) => sink.fail(denied));
      else propose();
    },
  },
} satisfies Calls<RemovalDeps & RepairDeps>;

/**
 * A caller who is not a superuser must be allowed to delete everything below the path. For a large tree this is checked
 * here, in slices, and `propose` gets what was checked. Small trees are checked when the command is applied.
 */
export function checkRemoval(
  deps: RemovalDeps,
  caller: Caller,
  path: string,
  propose: (check?: SubtreeCheck) => void,
  refuse: (refusal: Failure) => void,
): void {
  const { tree } = deps.machine;
  checkSubtree(deps, caller, () => scanBeforeRemoval(tree, tree.store, caller, path), propose, refuse);
}

/** Like `checkRemoval`, for any tree. `beginScan` returns undefined if no scan is needed. */
export function checkSubtree(
  deps: RemovalDeps,
  caller: Caller,
  beginScan: () => ReturnType<typeof scanBeforeRemoval>,
  propose: (check?: SubtreeCheck) => void,
  refuse: (refusal: Failure) => void,
  scanCount = 1,
): void {
  const { machine, scans } = deps;
  const { tree, appliedIndex } = machine;
  const scan = beginScan();
  if (scan === undefined) {
    propose();
    return;
  }
  const check = { inodeId: scan.inodeId, appliedIndex };
  const step = (): boolean => {
    if (!scan.step(SCAN_ENTRIES)) return false;
    if (scan.refusal !== undefined) refuse(scan.refusal);
    else if (scanCount === MAX_SCANS || isStillValid(tree, check, tree.byIdOrRetained(check.inodeId))) propose(check);
    else checkSubtree(deps, caller, beginScan, propose, refuse, scanCount + 1);
    return true;
  };
  scans.addForClient({ step }, refuse, caller.user);
}
