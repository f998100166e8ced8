import { idToText } from '@rfs/base/ids';
import { CONVERSIONS_DIRECTORY } from '@rfs/protocol/attributes';
import { type Directory, type File, type Inode, InodeKind } from '../inodes/inode.js';
import { isSameXAttr, type XAttr, XAttrNamespace } from '../inodes/xattr.js';
import { nameInKey, Table } from '../rows/keys.js';
import { xattrsOf } from './attributes.js';
import { blockFromEnd } from './last-blocks.js';
import { splitPath } from './path.js';
import type { Tree } from './tree.js';

/** The copies of one file that are looked at. It has more than one only after several conversions in a row. */
const MAX_COPIES = 64;
/** Enough to find the smallest range of a spread directory. */
const MAX_NAMES = 4096;

/**
 * The mark of a copy that has the former blocks of the file. It names the file's last block, so it is void once the file
 * changes. No client can set an attribute of this namespace.
 */
export function formerBlocksMark(tree: Tree, file: File): XAttr {
  const last = blockFromEnd(tree, file, 1);
  const value = Buffer.from(last === undefined ? '' : `${idToText(last.id)} ${last.stamp} ${last.lengthBytes}`);
  return { namespace: XAttrNamespace.SYSTEM, name: 'rfs.former-blocks', value };
}

/**
 * A name for the copy of a file, which this nameservice owns: a swap needs both in one. Undefined if it has no part of the
 * directory with the copies.
 */
export function nameForCopy({ federation }: Tree, fileId: number, timeMs: number): string | undefined {
  const directory = splitPath(CONVERSIONS_DIRECTORY);
  for (let tried = 0; tried < MAX_NAMES; tried++) {
    const name = `${fileId}.${Math.floor(timeMs) + tried}`;
    if (federation === undefined || federation.ownerOf([...directory, name]) === federation.self) return name;
  }
  return undefined;
}

/** The directory with the copies; undefined when there are none. */
function copiesDirectory(tree: Tree): Directory | undefined {
  let at: Inode | undefined = tree.root();
  for (const name of splitPath(CONVERSIONS_DIRECTORY)) {
    at = at?.kind === InodeKind.DIRECTORY ? tree.child(at, name) : undefined;
  }
  return at?.kind === InodeKind.DIRECTORY && at.childCount > 0 ? at : undefined;
}

/** True while a conversion runs, or former blocks are kept. */
export function hasConversions(tree: Tree): boolean {
  return copiesDirectory(tree) !== undefined;
}

/** The copy that has the blocks which the file had before its last conversion, as long as it is kept. */
export function formerBlocksOf(tree: Tree, file: File): File | undefined {
  const parent = copiesDirectory(tree);
  if (parent === undefined || file.underConstruction) return undefined;
  const prefix = `${file.id}.`;
  const copies: Inode[] = [];
  tree.store.range(tree.keys.entry(parent.id, prefix), tree.keys.to(Table.ENTRIES, parent.id), (key, value) => {
    const name = nameInKey(key);
    return name.startsWith(prefix) && copies.push(tree.peek(parent, name, value)) < MAX_COPIES;
  });
  if (copies.length === 0) return undefined;
  const mark = formerBlocksMark(tree, file);
  const isMark = (xattr: XAttr): boolean => isSameXAttr(xattr, mark) && Buffer.compare(xattr.value, mark.value) === 0;
  return copies.find((copy): copy is File => copy.kind === InodeKind.FILE && xattrsOf(tree, copy).some(isMark));
}
