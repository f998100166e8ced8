import type { CommandKind, CommandMessage } from '@rfs/namenode/namespace';
import {
  escapesDenial,
  isProtected,
  type ModelCaller,
  may,
  mayMake,
  mayRemoveBelow,
  mayTake,
  mayWalk,
  READ,
  WRITE,
} from './model-access.js';
import { REFUSED } from './model-blocks.js';
import { type ModelNode, put, zoneOf } from './model-files.js';
import { leaveMoved } from './model-gone.js';
import { type ModelPath, textOf, walk, walkTo } from './model-path.js';
import type { ModelProtection } from './model-protection.js';
import { Growth, hasRoom, hasRoomForMove, policyOf, reservedOf } from './model-quotas.js';
import { freeze, type ModelSnapshots } from './model-snapshots.js';
import { staysInZone } from './model-zones.js';

type Message<K extends CommandKind> = CommandMessage<K>;

/**
 * The old rename: it moves into an existing directory, never overwrites, and usually returns false instead of an error.
 */
export function rename(
  root: ModelNode,
  caller: ModelCaller,
  m: Message<typeof CommandKind.RENAME>,
  protection: ModelProtection,
  snapshots: ModelSnapshots,
): string {
  const source = walkTo(root, m.source, true);
  let target = walkTo(root, m.destination, true);
  if (!mayWalk(caller, source) || !mayWalk(caller, target) || protection.covers(root, source)) return REFUSED;
  if (target.last?.children !== undefined) target = walk(root, [...target.names, source.names.at(-1)!], true);
  if (!mayTake(caller, source) || !mayWalk(caller, target) || !mayMake(caller, target)) return REFUSED;
  if (source.last === undefined) return 'false';
  if (escapesDenial(caller, source, target) || snapshots.hold(source.last)) return REFUSED;
  if (textOf(source) === textOf(target)) return 'true';
  if (isBelow(target, source) || source.last.target === textOf(target)) return 'false';
  if (target.parent === undefined || target.last !== undefined) return 'false';
  if (snapshots.nest(source.last, target.parent) || !staysInZone(source.parent!, target.parent)) return REFUSED;
  if (!hasRoomForMove(source.last, target.parent, undefined, snapshots.countsTwice)) return REFUSED;
  move(source, target);
  return 'true';
}

/** The rename with POSIX semantics. `forget` is called for what it replaces. */
export function rename2(
  root: ModelNode,
  caller: ModelCaller,
  m: Message<typeof CommandKind.RENAME2>,
  protection: ModelProtection,
  snapshots: ModelSnapshots,
  forget: (node: ModelNode, name: string) => void,
): string {
  const source = walkTo(root, m.source, true);
  const target = walkTo(root, m.destination, true);
  if (!mayWalk(caller, source) || !mayWalk(caller, target) || protection.covers(root, source)) return REFUSED;
  if (!mayTake(caller, source) || !mayMake(caller, target) || escapesDenial(caller, source, target)) return REFUSED;
  if (isProtected(caller, target)) return REFUSED;
  if (m.toTrash === true && !mayRemoveBelow(caller, source.last)) return REFUSED;
  const { last: moved } = source;
  const { parent, last: replaced } = target;
  if (moved === undefined || parent === undefined) return REFUSED;
  if (snapshots.hold(moved) || snapshots.hold(replaced) || snapshots.nest(moved, parent)) return REFUSED;
  if (textOf(source) === textOf(target) || isBelow(target, source)) return REFUSED;
  if (moved.target === textOf(target) || !staysInZone(source.parent!, parent)) return REFUSED;
  if (replaced !== undefined) {
    const isSameSize = (replaced.children === undefined) === (moved.children === undefined);
    if (!isSameSize || m.overwrite !== true || (replaced.children?.size ?? 0) > 0) return REFUSED;
    if (!mayTake(caller, target)) return REFUSED;
  }
  if (!hasRoomForMove(moved, parent, replaced, snapshots.countsTwice)) return REFUSED;
  if (replaced !== undefined) forget(replaced, target.names.at(-1)!);
  move(source, target);
  return 'true';
}

/**
 * Appends the blocks of closed files to another closed file in the same directory. Snapshots may hold files back: they
 * keep their blocks.
 */
export function concat(
  root: ModelNode,
  caller: ModelCaller,
  m: Message<typeof CommandKind.CONCAT>,
  nowMs: number,
  isHeldBack: (file: ModelNode) => boolean,
): ModelNode[] | undefined {
  const target = walkTo(root, m.target);
  const { last: file, parent } = target;
  if (!mayWalk(caller, target) || file === undefined || parent === undefined || !may(caller, file, WRITE))
    return undefined;
  if (file.children !== undefined || file.holder !== undefined || zoneOf(file) !== undefined) return undefined;
  const sources = m.sources.map((path) => walkTo(root, path));
  if (new Set(sources.map(({ last }) => last)).size < sources.length || sources.length === 0) return undefined;
  const growth = new Growth();
  for (const source of sources) {
    const { last } = source;
    if (!mayWalk(caller, source) || last === undefined || source.parent !== parent || last === file) return undefined;
    if (!may(caller, last, READ) || !mayTake(caller, source)) return undefined;
    if (last.children !== undefined || last.holder !== undefined || last.blocks.length === 0) return undefined;
    if (last.blockSizeBytes > file.blockSizeBytes || isHeldBack(last)) return undefined;
    if (last.isStriped !== file.isStriped) return undefined;
    growth.add(policyOf(file), reservedOf(last), file.replication);
    growth.add(policyOf(last), -reservedOf(last), last.replication);
  }
  if (!hasRoom(parent, growth)) return undefined;
  for (const { names, last } of sources) {
    parent.children!.delete(names.at(-1)!);
    for (const block of last!.blocks) {
      block.file = file;
      file.blocks.push(block);
    }
  }
  file.mtimeMs = nowMs;
  return sources.map(({ last }) => last!);
}

function move({ parent: from, names, last }: ModelPath, to: ModelPath): void {
  from!.children!.delete(names.at(-1)!);
  freeze(last!);
  leaveMoved(from!, last!);
  put(to.parent!, to.names.at(-1)!, last!);
}

function isBelow(path: ModelPath, top: ModelPath): boolean {
  return `${textOf(path)}/`.startsWith(`${textOf(top)}/`);
}
