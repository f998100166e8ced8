import type { CommandKind, CommandMessage } from '@rfs/namenode/namespace';
import { type ModelCaller, mayCreateEntry, mayDeleteSubtree, mayRemoveEntry, mayTraverse } from './model-access.js';
import { REFUSED_OUTCOME } from './model-blocks.js';
import { addModelChild, encryptionZoneOf, type ModelInode, newModelDirectory } from './model-files.js';
import { resolveModelPath } from './model-path.js';
import { pathOfModelInode } from './model-policies.js';
import { renameFitsQuotas } from './model-quotas.js';
import { retainMovedForSnapshots } from './model-snapshot-only.js';
import { freezeOpenFileSnapshots } from './model-snapshots.js';

/** Where a node was, and who has deleted it. */
interface Deletion {
  readonly node: ModelInode;
  readonly parent: ModelInode;
  readonly name: string;
  readonly user: string;
  readonly zone: ModelInode | undefined;
  readonly permissions: string;
}

/** The owners, modes and ACLs of a directory and of all above it. */
function modesOf(node: ModelInode | undefined): string {
  if (node === undefined) return '';
  const { owner, group, mode, list } = node;
  return JSON.stringify([owner, group, mode, list?.group, [...(list?.named ?? [])].sort()]) + modesOf(node.parent);
}

/** All that decides who may change a directory. Policies match its path. */
function permissionsOf({ policies }: ModelCaller, node: ModelInode): string {
  return modesOf(node) + (policies === undefined ? '' : JSON.stringify([policies, pathOfModelInode(node)]));
}

/** What was deleted or replaced, and can be undeleted. */
export class ModelUndeleteRetention {
  /** rfs.delete.retention is set. */
  isOn = false;
  /** In a federation: true for the ids that the nameservice of the next command retains. */
  isHere: (id: number) => boolean = () => true;
  readonly root = newModelDirectory(0, { owner: '', group: '', mode: 0 });
  /** The ids of all files that were retained at some time. */
  readonly everRetained = new Set<number>();
  /** The oldest comes first. */
  private deletions: Deletion[] = [];

  /** True for a node that is retained, or is in a retained directory. */
  has(node: ModelInode | undefined): boolean {
    return node !== undefined && (node === this.root || this.has(node.parent));
  }

  /** Takes a node that has just left the entry `name` of its parent. */
  retain(node: ModelInode, name: string, caller: ModelCaller): void {
    const { user } = caller;
    const parent = node.parent!;
    this.deletions.push({
      node,
      parent,
      name,
      user,
      zone: encryptionZoneOf(parent),
      permissions: permissionsOf(caller, parent),
    });
    freezeOpenFileSnapshots(node);
    retainMovedForSnapshots(parent, node);
    addModelChild(this.root, String(node.id), node);
    const nodes = [node];
    for (const each of nodes) {
      this.everRetained.add(each.id);
      nodes.push(...(each.children?.values() ?? []));
    }
  }

  undelete(root: ModelInode, caller: ModelCaller, { path }: CommandMessage<typeof CommandKind.UNDELETE>): string {
    const to = resolveModelPath(root, path, true);
    if (!mayTraverse(caller, to) || !mayCreateEntry(caller, to) || to.last !== undefined) return REFUSED_OUTCOME;
    const found = this.deletions.findLast(
      ({ node, parent, name }) => parent === to.parent && name === to.names.at(-1) && this.isHere(node.id),
    );
    if (found === undefined) return REFUSED_OUTCOME;
    const { node, parent, name, user, zone, permissions } = found;
    const isUnauthenticated = !caller.superuser && caller.user !== user && caller.user !== node.owner;
    if (isUnauthenticated && permissions !== permissionsOf(caller, parent)) return REFUSED_OUTCOME;
    if (!mayRemoveEntry(caller, { ...to, last: node }) || (caller.user !== user && !mayDeleteSubtree(caller, node)))
      return REFUSED_OUTCOME;
    if (encryptionZoneOf(parent) !== zone || zone?.zone?.running !== undefined) return REFUSED_OUTCOME;
    if (!renameFitsQuotas(node, parent, undefined, () => true)) return REFUSED_OUTCOME;
    this.take(node.id);
    freezeOpenFileSnapshots(node);
    addModelChild(parent, name, node);
    return 'true';
  }

  /** The node is no longer retained. Undefined if it was not. */
  take(id: number): ModelInode | undefined {
    const node = this.root.children!.get(String(id));
    this.root.children!.delete(String(id));
    this.deletions = this.deletions.filter((deletion) => deletion.node !== node);
    return node;
  }
}
