import { isFailure } from '@rfs/base/failure';
import { LogEntryKind } from '@rfs/namenode/consensus/raft';
import {
  CommandKind,
  type CommandMessage,
  federationWideAttributes,
  LogCommandEncoder,
  pathOf,
} from '@rfs/namenode/namespace';
import { assertInvariant } from '../world/invariant.js';
import type { ShadowNamespaceReplica } from './shadow-replica.js';
import { checkNoOrphanRows, everyInodeOf } from './tree-checker.js';

const HEADER = { timeMs: 0, user: '', groups: [], superuser: true, callId: -1 };

/**
 * Puts a group of an older backup in the place of its newer state, and recovers it. It must keep what it still owns and
 * nobody else has, and have no hidden rows after its purge. Returns all groups; undefined if there is nothing to recover, or if
 * a snapshot forbids it.
 */
export function recoverFromOlderBackup(
  old: ShadowNamespaceReplica,
  newer: readonly ShadowNamespaceReplica[],
): ShadowNamespaceReplica[] | undefined {
  const { federation, machine } = newer[0]!;
  if (federation === undefined || old.number >= newer.length || old.epoch >= federation.epoch) return undefined;
  const { table } = federation;
  if (old.federation?.hasMissed(table) !== true) return undefined;
  const others = newer.filter(({ number }) => number !== old.number);
  const taken = new Set(others.flatMap((other) => everyInodeOf(other).map(({ id }) => id)));
  const before = everyInodeOf(old);
  const doubledIds = before.map(({ id }) => id).filter((id) => taken.has(id) && !federation.shared.has(id));
  const kept = before.filter(({ id, name, parent }) => {
    const directory = federation.shared.get(parent?.id ?? 0);
    const isOwn = directory && !directory.children.has(name) && federation.ownerOf([...directory.components, name]);
    return isOwn === old.number && !taken.has(id);
  });

  const attributes = federationWideAttributes(machine.tree, federation);
  const lastInodeId = Math.max(...newer.map((each) => each.machine.state.lastInodeId));
  const result = apply(old, CommandKind.RECOVER, { table, attributes, doubledIds, lastInodeId });
  if (isFailure(result)) {
    assertInvariant(/snapshot/.test(result.message), 'recovery', () => `${old.name} refuses: ${result.message}`);
    return undefined;
  }
  for (const inode of kept)
    assertInvariant(
      old.machine.tree.byId(inode.id) !== undefined,
      'recovery',
      () => `${old.name} has lost ${pathOf(inode)}`,
    );
  for (const { id, path } of federation.shared.values()) {
    const copy = old.machine.tree.byId(id);
    assertInvariant(
      copy !== undefined && pathOf(copy) === path,
      'recovery',
      () => `${old.name} has no copy of ${path}`,
    );
  }
  apply(old, CommandKind.SET_SAFE_MODE, { on: false });
  while (old.machine.needsPurge) apply(old, CommandKind.PURGE, { limit: 100 });
  checkNoOrphanRows(old);
  return newer.with(old.number, old);
}

function apply<K extends CommandKind>(replica: ShadowNamespaceReplica, kind: K, message: CommandMessage<K>): unknown {
  const { appliedIndex, appliedTerm } = replica.machine.state;
  const data = new LogCommandEncoder().encode(kind, HEADER, message);
  return replica.apply({ index: appliedIndex + 1, term: appliedTerm, kind: LogEntryKind.normal, data });
}
