import { MAX_LONG } from '@rfs/base/bytes';
import { aclOf, type Inode, InodeKind, isSameXAttr, type XAttr, xattrsOf } from '@rfs/namenode/namespace';
import { AclScope, AclType } from '@rfs/protocol/attributes';
import { EC_POLICY_XATTR } from '../../apache/image/index.js';
import { MODE_BITS } from '../translator.js';
import {
  directoryAt,
  type EditOpHandlers,
  type EditReplayContext,
  fileAt,
  inodeAt,
  toModeAndAclEntries,
  xattrFromProto,
} from './replay.js';

/** The ops that change the attributes of one inode. */
export const attributeOpHandlers: EditOpHandlers<
  | 'SET_REPLICATION'
  | 'SET_PERMISSIONS'
  | 'SET_OWNER'
  | 'TIMES'
  | 'SET_QUOTA'
  | 'SET_QUOTA_BY_STORAGETYPE'
  | 'SET_STORAGE_POLICY'
  | 'SET_ACL'
  | 'SET_XATTR'
  | 'REMOVE_XATTR'
> = {
  SET_REPLICATION: ({ path, replication }, replay) => {
    const file = fileAt(replay, path);
    if (typeof file.redundancy === 'number') replay.loader.update(file, { redundancy: Math.max(1, replication) });
  },
  SET_PERMISSIONS: ({ path, mode }, replay) => replay.loader.update(inodeAt(replay, path), { mode: mode & MODE_BITS }),
  SET_OWNER: (op, replay) => {
    const [owner, group] = [op.owner, op.group].map((name) =>
      name === '' ? undefined : replay.translator.owner(name),
    );
    replay.loader.update(inodeAt(replay, op.path), { owner, group });
  },
  TIMES: (op, replay) => {
    const times = [op.modificationTimeMs, op.accessTimeMs];
    const [mtimeMs, atimeMs] = times.map((timeMs) => (timeMs === -1 ? undefined : replay.translator.time(timeMs)));
    replay.loader.update(inodeAt(replay, op.path), { mtimeMs, atimeMs });
  },
  SET_QUOTA: (op, replay) => {
    const [namespaceQuota, spaceQuota] = [op.nameQuota, op.spaceQuota].map(quotaOf);
    replay.loader.update(directoryAt(replay, op.path), { namespaceQuota, spaceQuota });
  },
  SET_QUOTA_BY_STORAGETYPE: ({ path, storageType: type, spaceQuota }, replay) => {
    const directory = directoryAt(replay, path);
    const bytes = quotaOf(spaceQuota);
    if (bytes === undefined) return;
    const all = [...directory.typeQuotas.filter((quota) => quota.type !== type), { type, bytes }];
    const typeQuotas = all.filter((quota) => quota.bytes >= 0).sort((a, b) => a.type - b.type);
    replay.loader.update(directory, { typeQuotas });
  },
  SET_STORAGE_POLICY: ({ path, storagePolicyId }, replay) =>
    replay.loader.update(inodeAt(replay, path), { storagePolicy: replay.translator.storagePolicy(storagePolicyId) }),
  SET_ACL: ({ path, acl }, replay) => {
    const inode = inodeAt(replay, path);
    replay.loader.update(
      inode,
      acl.length > 0 ? toModeAndAclEntries(inode.mode, acl) : { mode: modeWithoutAcl(replay, inode), acl: [] },
    );
  },
  SET_XATTR: ({ path, xattrs }, replay) => {
    const inode = inodeAt(replay, path);
    const added = xattrs.map(xattrFromProto);
    setXAttrs(replay, inode, [...added, ...xattrsExcept(replay, inode, added)]);
  },
  REMOVE_XATTR: ({ path, xattrs }, replay) => {
    const inode = inodeAt(replay, path);
    const removed = xattrs.map(xattrFromProto);
    setXAttrs(replay, inode, xattrsExcept(replay, inode, removed));
    if (removed.some((xattr) => isSameXAttr(xattr, EC_POLICY_XATTR))) replay.loader.update(inode, { ecPolicy: null });
  },
};

/** Undefined for HdfsConstants.QUOTA_DONT_SET. */
function quotaOf(logged: number): number | undefined {
  return logged === MAX_LONG ? undefined : Math.max(-1, logged);
}

/** The group bits were the mask, and become the permission of the group again (FSDirAclOp.unprotectedRemoveAcl). */
function modeWithoutAcl({ loader }: EditReplayContext, inode: Inode): number {
  const group = aclOf(loader.view.tree, inode).entries.find(
    ({ scope, type, name }) => scope === AclScope.ACCESS && type === AclType.GROUP && name === '',
  );
  return group === undefined ? inode.mode : (inode.mode & ~0o070) | (group.access << 3);
}

function xattrsExcept({ loader }: EditReplayContext, inode: Inode, others: readonly XAttr[]): XAttr[] {
  return xattrsOf(loader.view.tree, inode).filter((xattr) => !others.some((other) => isSameXAttr(xattr, other)));
}

function setXAttrs({ loader, translator }: EditReplayContext, inode: Inode, all: readonly XAttr[]): void {
  loader.update(
    inode,
    inode.kind === InodeKind.DIRECTORY ? translator.directoryXAttrs(all) : { xattrs: translator.xattrs(all) },
  );
}
