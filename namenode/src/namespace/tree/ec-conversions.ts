import { EC_CONVERSIONS_DIRECTORY } from '@rfs/protocol/attributes';
import { type File, type Inode, InodeKind } from '../inodes/inode.js';
import { isSameXAttr, type XAttr, XAttrNamespace } from '../inodes/xattr.js';
import { findNameOwnedByNameservice } from '../mounts/owned-names.js';
import { xattrsOf } from './attributes.js';
import { splitPath } from './path.js';
import type { InodeTree } from './tree.js';

/** The mark of a converted file. No client can see or set an attribute of this namespace. */
const MARK = { namespace: XAttrNamespace.SYSTEM, name: 'rfs.converted' };

/** What the mark says about the last conversion of a file. */
interface Conversion {
  readonly formerBlockSizeBytes: number;
  readonly formerVersion: string;
  /**
   * The content version that the new blocks would yield. As long as they yield it, the file reports its former version.
   */
  readonly newVersion: string;
}

/** The extended attributes of a file that is about to be converted, with a mark that has its current block size. */
export function xattrsWithEcConversionMark(
  tree: InodeTree,
  file: File,
  formerVersion: string,
  newVersion: string,
): XAttr[] {
  const others = xattrsOf(tree, file).filter((xattr) => !isSameXAttr(xattr, MARK));
  return [{ ...MARK, value: Buffer.from(`${file.blockSizeBytes} ${formerVersion} ${newVersion}`) }, ...others];
}

/** Undefined for a file that was never converted. */
export function ecConversionOf(tree: InodeTree, file: File): Conversion | undefined {
  const mark = xattrsOf(tree, file).find((xattr) => isSameXAttr(xattr, MARK));
  if (mark === undefined) return undefined;
  const [blockSize, formerVersion = '', newVersion = ''] = Buffer.from(mark.value).toString().split(' ');
  return { formerBlockSizeBytes: Number(blockSize), formerVersion, newVersion };
}

/** The block size that a file had before its last conversion; undefined if it was never converted. */
export function blockSizeBeforeEcConversion(tree: InodeTree, file: File): number | undefined {
  return ecConversionOf(tree, file)?.formerBlockSizeBytes;
}

/**
 * A name for a file's conversion copy that this nameservice owns, because a block swap needs both files in one
 * nameservice. Undefined if this nameservice owns no range of the conversions directory.
 */
export function ecConversionCopyName({ federation }: InodeTree, fileId: number, timeMs: number): string | undefined {
  const nameOf = (number: number): string => `${fileId}.${Math.floor(timeMs) + number}`;
  if (federation === undefined) return nameOf(0);
  return findNameOwnedByNameservice(federation, federation.self, splitPath(EC_CONVERSIONS_DIRECTORY), nameOf);
}

/** True while a conversion runs, or former blocks are kept. */
export function hasEcConversions(tree: InodeTree): boolean {
  let at: Inode | undefined = tree.root();
  for (const name of splitPath(EC_CONVERSIONS_DIRECTORY)) {
    at = at?.kind === InodeKind.DIRECTORY ? tree.child(at, name) : undefined;
  }
  return at?.kind === InodeKind.DIRECTORY && at.childCount > 0;
}
