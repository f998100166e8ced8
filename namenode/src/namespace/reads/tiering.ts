import { ROOT_GROUP } from '@rfs/base/ids';
import {
  LIFECYCLE_XATTR,
  type LifecycleConfiguration,
  parseLifecycle,
  parseTieringRule,
  SATISFY_STORAGE_POLICY_XATTR,
  STORAGE_SETTINGS_XATTR,
  TIERING_RULE_XATTR,
  type TieringRule,
} from '@rfs/protocol/attributes';
import { pathOf } from '../inodes/inode.js';
import { isSameXAttr } from '../inodes/xattr.js';
import { TablePrefix } from '../rows/keys.js';
import { xattrsOf } from '../tree/attributes.js';
import type { InodeTree } from '../tree/tree.js';
import { nextInodeIdInTable } from './encryption-zones.js';

/** An inode for which the leader moves or expires data. An inode that awaits the purge has none of these settings. */
export interface InodeWithTieringXAttr {
  readonly id: number;
  readonly path: string;
  readonly rule: TieringRule | undefined;
  readonly lifecycle: LifecycleConfiguration | undefined;
  /** Identifies the pending request to satisfy the storage policy; undefined if there is none. */
  readonly request: string | undefined;
  readonly hasStorageSettings: boolean;
}

/** The next inode in the TIERED table, in id order. */
export function nextInodeWithTieringXAttr(tree: InodeTree, afterId: number): InodeWithTieringXAttr | undefined {
  const id = nextInodeIdInTable(tree, TablePrefix.TIERED, afterId);
  if (id === undefined) return undefined;
  const inode = tree.byId(id);
  const xattrs = inode === undefined ? [] : xattrsOf(tree, inode);
  const rule = xattrs.find((xattr) => isSameXAttr(xattr, TIERING_RULE_XATTR));
  const lifecycle = xattrs.find((xattr) => isSameXAttr(xattr, LIFECYCLE_XATTR));
  // The root group completes a shared directory's request, so only the root group executes it.
  const isCopy = tree.federation?.shared.has(id) && tree.federation.self !== ROOT_GROUP;
  const request = isCopy ? undefined : xattrs.find((xattr) => isSameXAttr(xattr, SATISFY_STORAGE_POLICY_XATTR));
  return {
    id,
    path: inode === undefined ? '' : pathOf(inode),
    rule: rule && parseTieringRule(rule.value),
    lifecycle: lifecycle && parseLifecycle(lifecycle.value),
    request: request && Buffer.from(request.value).toString('hex'),
    hasStorageSettings: xattrs.some((xattr) => isSameXAttr(xattr, STORAGE_SETTINGS_XATTR)),
  };
}
