import { isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import { RfsPublishModeProto as Mode } from '@rfs/protocol/messages';
import { CommandKind, PublishCommand } from '../../../generated/command.js';
import { checkSafeMode, type OpContext } from '../../batch/context.js';
import { command } from '../../commands/command.js';
import { subtreeAt } from '../../commands/footprint.js';
import { blockRanges, range } from '../../commands/ranges.js';
import { TEXT } from '../../commands/replies.js';
import { type File, InodeKind } from '../../inodes/inode.js';
import { FileUsage } from '../../inodes/usage.js';
import { XAttrNamespace } from '../../inodes/xattr.js';
import { MAX_NAMES, nameOwnedBy } from '../../mounts/owned-names.js';
import { checkOwner } from '../../permissions/permissions.js';
import { PathUse, resolvePath } from '../../permissions/resolve.js';
import type { Refusal } from '../../refusal.js';
import { contentVersion } from '../../tree/content-version.js';
import { parsePath } from '../../tree/path.js';
import type { ResolvedPath } from '../../tree/resolved-path.js';
import type { Tree } from '../../tree/tree.js';
import { SetFlag, setXAttr, xattrRanges } from '../attributes/change-xattr.js';
import { rename2 } from '../tree/rename2.js';
import { complete } from './complete.js';
import { blockSizeRange } from './create.js';
import { replaceContent } from './replace-content.js';

/** The progress of a publish command. If no field is set, the last block does not have enough replicas yet. */
export interface Published {
  /** Set if the file was published: the target's new content version. */
  readonly version?: string;
  /**
   * Set if the file is complete but another nameservice owns the target: a sibling path of the target with the same
   * owner.
   */
  readonly besideTarget?: string;
  /** Set if the file is complete but a later step failed. The target is unchanged. */
  readonly refusal?: Refusal;
}

const modeRange = range('mode of a publication', Mode.CREATE_NEW, Mode.REPLACE_CONTENT);

export const publishCommands = {
  [CommandKind.PUBLISH]: command({
    codec: PublishCommand,
    ranges: (c) =>
      blockRanges(c.last) ?? blockSizeRange(c.blockSizeBytes ?? 0) ?? modeRange(c.mode) ?? xattrRanges(c.xattrs),
    // The command checks the target's owner itself, because its first steps do not depend on the target.
    footprint: ({ path, mode }) => ({ ...subtreeAt(path), ...(mode === Mode.REPLACE_CONTENT && { scans: true }) }),
    reply: {
      isCached: ({ version }: Published) => version !== undefined,
      encode: (writer, { version = '' }) => TEXT.encode(writer, version),
      decode: (reader) => ({ version: TEXT.decode(reader) }),
    },
    apply: publish,
  }),
};

/**
 * Completes a staged file, sets its extended attributes and replaces the target with it. Each step has the checks and
 * the effect of its own command, and the first refusal ends the sequence. The preceding steps can be retried.
 */
function publish(context: OpContext, command: PublishCommand): Published | Refusal {
  const refusal = checkSafeMode(context, 'Cannot publish ', command.path);
  if (refusal !== undefined) return refusal;
  const isClosed = close(context, command);
  if (isClosed !== true) return isClosed === false ? {} : isClosed;
  const { path, maxXAttrs: limit } = command;
  for (const xattr of command.xattrs) {
    const flags = SetFlag.CREATE | SetFlag.REPLACE;
    const set = setXAttr(context, { ...xattr, namespace: XAttrNamespace.USER, path, flags, limit });
    if (isFailure(set)) return { refusal: set };
  }
  const { tree } = context.view;
  const source = findStaged(context, command) as ResolvedPath;
  const besideTarget = pathInOtherNameservice(tree, command.target, source.name);
  if (besideTarget !== undefined) return { besideTarget };
  const file = moveToTarget(context, command, source);
  return isFailure(file) ? { refusal: file } : { version: contentVersion(tree, file) };
}

/** The path of the staged file, unless the file was moved or deleted. Only its owner may publish it. */
function findStaged({ view, caller }: OpContext, { path, fileId }: PublishCommand): ResolvedPath | Refusal {
  const source = resolvePath(view.tree, caller, path, PathUse.CHANGE_LINK);
  if (isFailure(source)) return source;
  if (source.last?.kind === InodeKind.FILE && source.last.id === fileId)
    return checkOwner(view.tree.names, caller, source) ?? source;
  return failure('FileNotFoundException', `The staged file ${path} was moved or deleted`);
}

/** Closes the staged file. Returns false while a block has too few replicas. */
function close(context: OpContext, command: PublishCommand): boolean | Refusal {
  const source = findStaged(context, command);
  if (isFailure(source)) return source;
  if (!(source.last as File).underConstruction) return true;
  const isClosed = complete(context, command);
  if (isClosed !== true) return isClosed;
  const { view } = context;
  const { blockSizeBytes = 0 } = command;
  const file = view.tree.byId(command.fileId) as File;
  if (blockSizeBytes > file.blockSizeBytes) {
    file.blockSizeBytes = blockSizeBytes;
    view.saveFileUsage(file, new FileUsage(file));
  }
  return true;
}

/**
 * Undefined if this nameservice may change the target. Otherwise a sibling path of the target that has the same owner.
 */
function pathInOtherNameservice(tree: Tree, target: string, stagedName: string): string | undefined {
  const { federation } = tree;
  if (federation === undefined) return undefined;
  const components = parsePath(tree, target);
  // The last step rejects an invalid path.
  if (isFailure(components) || federation.serves(components, 'SUBTREE')) return undefined;
  const directory = components.slice(0, -1);
  const nameOf = (number: number): string => `${stagedName}-${number}`;
  // If there is no such name, use any: a rename does not need one, and a content replacement fails after a few
  // attempts.
  const name = nameOwnedBy(federation, federation.ownerOf(components), directory, nameOf) ?? nameOf(MAX_NAMES);
  return `/${[...directory, name].join('/')}`;
}

/** Moves the staged file to the target. Returns the file that is at the target afterwards. */
function moveToTarget(context: OpContext, command: PublishCommand, source: ResolvedPath): File | Refusal {
  const { path, target, mode, ifVersion } = command;
  if (mode === Mode.REPLACE_CONTENT) return replaceContent(context, source, target, ifVersion);
  const moved = rename2(context, {
    source: path,
    destination: target,
    overwrite: mode === Mode.REPLACE_FILE,
    ifVersion,
  });
  return isFailure(moved) ? moved : (source.last as File);
}
