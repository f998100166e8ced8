import type { CommandKind, CommandMessage } from '@rfs/namenode/namespace';
import { type ModelCaller, mayMake, mayRemoveBelow, mayTake, mayWalk } from './model-access.js';
import { REFUSED } from './model-blocks.js';
import { type ModelNode, newDirectory, put, zoneOf } from './model-files.js';
import { leaveMoved } from './model-gone.js';
import { walkTo } from './model-path.js';
import { pathOfNode } from './model-policies.js';
import { hasRoomForMove } from './model-quotas.js';
import { freeze } from './model-snapshots.js';

/** Where a node was, and who has deleted it. */
interface Deletion {
  readonly node: ModelNode;
  readonly parent: ModelNode;
  readonly name: string;
  readonly user: string;
  readonly zone: ModelNode | undefined;
  readonly permissions: string;
}

/** The owners, modes and ACLs of a directory and of all above it. */
function modesOf(node: ModelNode | undefined): string {
  if (node === undefined) return '';
  const { owner, group, mode, list } = node;
  return JSON.stringify([owner, group, mode, list?.group, [...(list?.named ?? [])].sort()]) + modesOf(node.parent);
}

/** All that decides who may change a directory. Policies match its path. */
function permissionsOf({ policies }: ModelCaller, node: ModelNode): string {
  return modesOf(node) + (policies === undefined ? '' : JSON.stringify([policies, pathOfNode(node)]));
}

/** What was deleted or replaced, and can be undeleted. */
export class ModelRetention {
  /** rfs.delete.retention is set. */
  isOn = false;
  /** In a federation: true for the ids that the nameservice of the next command retains. */
  isHere: (id: number) => boolean = () => true;
  readonly root = newDirectory(0, { owner: '', group: '', mode: 0 });
  /** The ids of all files that were retained at some time. */
  readonly everRetained = new Set<number>();
  /** The oldest comes first. */
  private deletions: Deletion[] = [];

  /** True for a node that is retained, or is in a retained directory. */
  has(node: ModelNode | undefined): boolean {
    return node !== undefined && (node === this.root || this.has(node.parent));
  }

  /** Takes a node that has just left the entry `name` of its parent. */
  retain(node: ModelNode, name: string, caller: ModelCaller): void {
    const { user } = caller;
    const parent = node.parent!;
    this.deletions.push({ node, parent, name, user, zone: zoneOf(parent), permissions: permissionsOf(caller, parent) });
    freeze(node);
    leaveMoved(parent, node);
    put(this.root, String(node.id), node);
    const nodes = [node];
    for (const each of nodes) {
      this.everRetained.add(each.id);
      nodes.push(...(each.children?.values() ?? []));
    }
  }

  undelete(root: ModelNode, caller: ModelCaller, { path }: CommandMessage<typeof CommandKind.UNDELETE>): string {
    const to = walkTo(root, path, true);
    if (!mayWalk(caller, to) || !mayMake(caller, to) || to.last !== undefined) return REFUSED;
    const found = this.deletions.findLast(
      ({ node, parent, name }) => parent === to.parent && name === to.names.at(-1) && this.isHere(node.id),
    );
    if (found === undefined) return REFUSED;
    const { node, parent, name, user, zone, permissions } = found;
    const isUnauthenticated = !caller.superuser && caller.user !== user && caller.user !== node.owner;
    if (isUnauthenticated && permissions !== permissionsOf(caller, parent)) return REFUSED;
    if (!mayTake(caller, { ...to, last: node }) || (caller.user !== user && !mayRemoveBelow(caller, node)))
      return REFUSED;
    if (zoneOf(parent) !== zone || zone?.zone?.running !== undefined) return REFUSED;
    if (!hasRoomForMove(node, parent, undefined, () => true)) return REFUSED;
    this.take(node.id);
    freeze(node);
    put(parent, name, node);
    return 'true';
  }

  /** The node is no longer retained. Undefined if it was not. */
  take(id: number): ModelNode | undefined {
    const node = this.root.children!.get(String(id));
    this.root.children!.delete(String(id));
    this.deletions = this.deletions.filter((deletion) => deletion.node !== node);
    return node;
  }
}
