import type { Clock } from '@rfs/base/env';
import { type Failure, isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type { RfsDeletedProto } from '@rfs/protocol/messages';
import {
  ageOfDeletion,
  type Caller,
  CommandKind,
  checkSuperuser,
  deletionListCursorOf,
  InodeKind,
  type InodeTree,
  isValidPathName,
  listDeleted,
  listRetainedDeletions,
  MAX_PURGED_ENTRIES_PER_COMMAND,
  permissionScanBeforeUndelete,
  type RetainedDeletion,
  resolveRelativePath,
  retainedDeletionName,
  type SubtreeCheck,
  spaceOfInode,
  splitPath,
  undeletePathOf,
} from '../namespace/index.js';
import { CommandReplySink, SCAN_ENTRIES_PER_STEP } from '../runtime/index.js';
import { type CallDeclarations, pathReadCallTraits } from './call-declaration.js';
import { emptyResponse } from './single-command-call.js';
import { checkSubtreePermission, type SubtreeRemovalDeps } from './subtree-removal-calls.js';

export interface UndeleteDeps extends SubtreeRemovalDeps {
  readonly clock: Clock;
}

/** A retained entry that matches a path. `below` is the rest of the path, if the entry was an ancestor. */
type Match = RetainedDeletion & { readonly below: string };

/** Each entry has a path, of up to 8,000 characters. */
const PAGE_ENTRIES = 500;

/** What was deleted, and is retained (docs/data/deletion.md#undelete). */
export const undeleteCalls = {
  rfsListDeleted: {
    ...pathReadCallTraits('listDeleted'),
    handler: (deps, { src, startAfter = '' }, _context, caller, sink) => {
      const found = listDeleted(deps.machine.tree, caller, src, startAfter, PAGE_ENTRIES);
      if (isFailure(found)) sink.fail(found);
      else
        sink.reply({
          entries: found.map((each) => describe(deps, caller, each)),
          hasMore: found.length === PAGE_ENTRIES,
        });
    },
  },
  rfsUndelete: {
    route: 'AT_MOST_ONCE',
    target: ({ src }) => ({ path: src, reach: 'SUBTREE' }),
    audit: { command: 'undelete', source: ({ src }) => src, shown: 'SOURCE' },
    handler: (deps, { src, fileId }, context, caller, sink) => {
      const propose = (subtreeCheck?: SubtreeCheck): void => {
        const command = { path: src, inodeId: fileId, subtreeCheck };
        deps.proposer.propose(
          CommandKind.UNDELETE,
          command,
          caller,
          context,
          new CommandReplySink(sink, emptyResponse),
        );
      };
      const refusal = deps.checkStartup(() => `Cannot undelete ${src}`, { context, kind: CommandKind.UNDELETE });
      const beginScan = () => permissionScanBeforeUndelete(deps.machine.tree, caller, src, fileId);
      if (refusal !== undefined) sink.fail(refusal);
      else checkSubtreePermission(deps, caller, beginScan, propose, (denied) => sink.fail(denied));
    },
  },
  rfsFindDeleted: {
    route: 'COORDINATED',
    target: 'ALL',
    audit: { command: 'findDeleted', source: ({ src }) => src },
    handler: (deps, { src }, _context, caller, sink) =>
      search(deps, caller, src, PAGE_ENTRIES, sink, (found, hasMore) =>
        sink.reply({ entries: found.map((each) => describe(deps, caller, each)), hasMore }),
      ),
  },
  rfsPurgeDeleted: {
    route: 'CHANGE',
    target: 'ALL',
    audit: { command: 'purgeDeleted', source: ({ src }) => src },
    handler: (deps, { src }, context, caller, sink) =>
      search(deps, caller, src, MAX_PURGED_ENTRIES_PER_COMMAND, sink, (found, hasMore) => {
        const entries = found.map(({ inode, below }) => ({ inodeId: inode.id, below }));
        const reply = new CommandReplySink(sink, (count: number) => ({ count, hasMore }));
        deps.proposer.propose(CommandKind.PURGE_DELETED, { entries }, caller, context, reply);
      }),
  },
} satisfies CallDeclarations<UndeleteDeps>;

function describe(
  { machine, clock }: UndeleteDeps,
  caller: Caller,
  { inode, record }: RetainedDeletion,
): RfsDeletedProto {
  const { user, timeMs, retentionMs, isReplaced } = record;
  const { tree, state, federation } = machine;
  const ageMs = ageOfDeletion(state, record, clock.nowMs());
  // The size of a directory is known only to those who may list all of it.
  const hasLength = inode.kind !== InodeKind.DIRECTORY || caller.superuser || caller.user === user;
  return {
    fileId: inode.id,
    path: undeletePathOf(tree, record),
    fileType: inode.kind,
    lengthBytes: hasLength ? spaceOfInode(inode).lengthBytes : undefined,
    user,
    deletedMs: timeMs,
    ageMs,
    remainingMs: Math.max(0, retentionMs - ageMs),
    isReplaced,
    cursor: deletionListCursorOf(record),
    nameservice: federation?.nameOf(federation.self),
  };
}

/** Reads all retained entries in slices, the newest first, until `limit` of them match the path. */
function search(
  { machine: { tree }, scans }: UndeleteDeps,
  caller: Caller,
  path: string,
  limit: number,
  sink: { fail(refusal: Failure): void },
  done: (found: Match[], hasMore: boolean) => void,
): void {
  const names = splitPath(path);
  const isPlain = isValidPathName(path) && names[0] !== '.reserved';
  const refusal =
    checkSuperuser(caller) ??
    (isPlain ? undefined : failure('InvalidPathException', `${path} is not a plain absolute path`));
  if (refusal !== undefined) {
    sink.fail(refusal);
    return;
  }
  const found: Match[] = [];
  // "g" sorts after all hexadecimal digits.
  let before = 'g';
  const step = (): boolean => {
    const page = listRetainedDeletions(tree, SCAN_ENTRIES_PER_STEP, before);
    for (const retained of page) {
      const below = relativePathOf(tree, retained, names);
      if (below !== undefined) found.push({ ...retained, below });
      before = retainedDeletionName(retained.record);
    }
    if (found.length <= limit && page.length === SCAN_ENTRIES_PER_STEP) return false;
    done(found.slice(0, limit), found.length > limit);
    return true;
  };
  scans.addForClient({ step }, (denied) => sink.fail(denied));
}

/** The relative path in a retained entry that was at or below `wanted`, by its path then or now; undefined if none was. */
function relativePathOf(
  tree: InodeTree,
  { inode, record }: RetainedDeletion,
  wanted: readonly string[],
): string | undefined {
  return [record.path, undeletePathOf(tree, record)]
    .map((path) => splitPath(path))
    .filter((names) => names.every((name, depth) => depth >= wanted.length || name === wanted[depth]))
    .map((names) => wanted.slice(names.length).join('/'))
    .find((below) => resolveRelativePath(tree, inode, below) !== undefined);
}
