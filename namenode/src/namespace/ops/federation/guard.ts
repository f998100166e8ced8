import { isFailure } from '@rfs/base/failure';
import type { OpContext } from '../../batch/context.js';
import type { Command } from '../../commands/command.js';
import type { Footprint, Operand } from '../../commands/footprint.js';
import { firstOf } from '../../commands/ranges.js';
import { pathOf } from '../../inodes/inode.js';
import { type Federation, NOT_HERE, type SharedDirectory } from '../../mounts/federation.js';
import type { Refusal } from '../../refusal.js';
import { needsOneNameservice } from '../../transfer/movable.js';
import { parsePath, splitPath } from '../../tree/path.js';
import type { Tree } from '../../tree/tree.js';
import { checkSharedAttributes } from './budgets.js';

/**
 * Executes a command in a federated nameservice, if the nameservice owns the command's footprint and none of it is
 * frozen. An outdated mount table at the sender therefore costs a retry, and never causes a wrong result.
 */
export function applyIfOwned(context: OpContext, federation: Federation, command: Command, message: unknown): unknown {
  const { view } = context;
  const footprint = command.footprint(message);
  const { subject, destination } = footprint;
  const [path, target] = [componentsOf(view.tree, subject), componentsOf(view.tree, destination?.path)];
  // The command itself refuses an invalid path, and an unknown inode id.
  if ((subject !== undefined && !path) || (destination && !target)) return command.apply(context, message);
  const shared = path && federation.sharedAt(path);
  const refusal =
    (path && checkSubject(federation, footprint, path, shared)) ??
    (shared && checkShared(context, federation, footprint, shared)) ??
    (path && target && checkDestination(federation, footprint, path, target)) ??
    firstOf(footprint.others ?? [], (other) => checkOther(federation, componentsOf(view.tree, other)));
  if (refusal !== undefined) return refusal;
  const reply = command.apply(context, message);
  if (!isFailure(reply) && (footprint.changesSharedState || (shared && footprint.reach === 'ATTRIBUTES'))) {
    view.setFederation(
      federation.withParticipation({ attributesVersion: federation.participation.attributesVersion + 1 }),
    );
  }
  return reply;
}

/**
 * The final path of a rename, as far as the mount table determines it. The legacy `rename` moves its source into an
 * existing directory.
 */
export function renamedPath(
  federation: Federation,
  source: readonly string[],
  destination: readonly string[],
  isOldCall: boolean,
): readonly string[] {
  return isOldCall && federation.sharedAt(destination) ? [...destination, ...source.slice(-1)] : destination;
}

/** The refusal to replace a shared directory by a rename. */
export function notReplaceable({ path }: SharedDirectory): Refusal {
  return needsOneNameservice(`${path} is or has a mount point, so a rename cannot replace it. Delete it first`);
}

function checkSubject(
  federation: Federation,
  { reach, whenShared }: Footprint,
  path: readonly string[],
  shared: SharedDirectory | undefined,
): Refusal | undefined {
  const isOwner =
    shared !== undefined && whenShared === 'EACH_OWNER'
      ? shared.owners.includes(federation.self)
      : federation.ownerOf(path, reach) === federation.self;
  return isOwner && !federation.isFrozen(path, reach) ? undefined : NOT_HERE;
}

function checkShared(
  context: OpContext,
  federation: Federation,
  { unlinks, whenShared, attributeBytes = 0 }: Footprint,
  shared: SharedDirectory,
): Refusal | undefined {
  // The coordinator removes a shared directory from all nameservices at once.
  if (unlinks) return shared.parent && NOT_HERE;
  if (whenShared === 'REFUSED' || (whenShared === 'IF_UNDIVIDED' && !shared.isUndivided)) {
    const { path } = shared;
    return needsOneNameservice(`${path} is divided among nameservices. Run "rfs federation merge ${path}" first`);
  }
  return attributeBytes > 0 ? checkSharedAttributes(context, federation, shared, attributeBytes) : undefined;
}

function checkDestination(
  federation: Federation,
  { destination }: Footprint,
  source: readonly string[],
  target: readonly string[],
): Refusal | undefined {
  const renamed = renamedPath(federation, source, target, destination?.movesInto === true);
  const shared = federation.sharedAt(renamed);
  if (shared !== undefined) return destination?.overwrite && shared.parent ? notReplaceable(shared) : undefined;
  return source.length === 0 || federation.serves(renamed, 'SUBTREE') ? undefined : NOT_HERE;
}

function checkOther(federation: Federation, path: readonly string[] | undefined): Refusal | undefined {
  if (path === undefined) return undefined;
  if (federation.isFrozen(path, 'ENTRY')) return NOT_HERE;
  if (federation.ownerOf(path) === federation.self) return undefined;
  return needsOneNameservice(`/${path.join('/')} belongs to another nameservice. Use a directory that is not spread`);
}

/** The path components of an operand; undefined for an invalid path or an unknown inode id. */
function componentsOf(tree: Tree, operand: Operand | undefined): readonly string[] | undefined {
  if (typeof operand === 'number') {
    const inode = tree.byId(operand);
    return inode && splitPath(pathOf(inode));
  }
  const components = operand === undefined ? undefined : parsePath(tree, operand);
  return isFailure(components) ? undefined : components;
}
