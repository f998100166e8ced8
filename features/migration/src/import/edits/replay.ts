import { MalformedBytes } from '@rfs/base/bytes';
import {
  type Directory,
  type File,
  type ImportedInodeAttributes,
  type Inode,
  InodeKind,
  type NamespaceImportLoader,
  splitAclIntoModeAndEntries,
  type XAttr,
} from '@rfs/namenode/namespace';
import type { AclEntry } from '@rfs/protocol/attributes';
import type { AclEntryProto, XAttrProto } from '@rfs/protocol/messages';
import type { EditOp, EditOpKind } from '../../apache/edits/index.js';
import type { FindingKind } from '../findings.js';
import type { ImportSettings } from '../settings.js';
import type { ApacheValueTranslator } from '../translator.js';

/** What the handlers of ops work with. */
export interface EditReplayContext {
  readonly loader: NamespaceImportLoader;
  readonly translator: ApacheValueTranslator;
  readonly settings: ImportSettings;
  /** @param path by default that of the op */
  readonly note: (finding: FindingKind, path?: string) => void;
}

/** For each of these kinds, what FSEditLogLoader.applyEditLogOp does. A handler throws if the op does not fit the state. */
export type EditOpHandlers<Kind extends EditOpKind> = {
  readonly [Each in Kind]: (op: EditOp<Each>, replay: EditReplayContext) => void;
};

export function findInode({ loader, translator }: EditReplayContext, path: string): Inode | undefined {
  return loader.find(translator.path(path));
}

export function inodeAt(replay: EditReplayContext, path: string): Inode {
  const inode = findInode(replay, path);
  if (inode === undefined) throw new MalformedBytes(`${path} does not exist`);
  return inode;
}

export function fileAt(replay: EditReplayContext, path: string): File {
  const inode = inodeAt(replay, path);
  if (inode.kind !== InodeKind.FILE) throw new MalformedBytes(`${path} is not a file`);
  return inode;
}

export function directoryAt(replay: EditReplayContext, path: string): Directory {
  const inode = inodeAt(replay, path);
  if (inode.kind !== InodeKind.DIRECTORY) throw new MalformedBytes(`${path} is not a directory`);
  return inode;
}

/** The directory and the name for a new entry. */
export function resolveParentAndName(replay: EditReplayContext, path: string): { parent: Directory; name: string } {
  const at = path.lastIndexOf('/');
  return {
    parent: directoryAt(replay, path.slice(0, at) || '/'),
    name: replay.translator.checkedName(path.slice(at + 1)),
  };
}

/**
 * Advances a directory's modification time after a change of its entries. The time never decreases
 * (INode.updateModificationTime).
 */
export function touchDirectory({ loader, translator }: EditReplayContext, directory: Directory, timeMs: number): void {
  if (timeMs > directory.mtimeMs) loader.update(directory, { mtimeMs: translator.time(timeMs) });
}

/** The mode and the stored entries for a whole access control list, which must not be empty. */
export function toModeAndAclEntries(
  mode: number,
  whole: readonly AclEntryProto[],
): ImportedInodeAttributes & { readonly mode: number } {
  const entries: AclEntry[] = whole.map(({ scope, type, permissions, name = '' }) => ({
    scope,
    type,
    access: permissions,
    name,
  }));
  const { bits, stored } = splitAclIntoModeAndEntries(entries);
  return { mode: (mode & ~0o777) | bits, acl: stored };
}

export function xattrFromProto({ namespace, name, value = new Uint8Array(0) }: XAttrProto): XAttr {
  return { namespace, name, value };
}
