import { FailureError } from '@rfs/base/failure';
import type { DfsClient, FileStatus } from '@rfs/client/dfs';
import {
  type AclEntry,
  aclFromModeAndEntries,
  MIRROR_TARGET_XATTR,
  SATISFY_STORAGE_POLICY_XATTR,
  TIERING_RULE_XATTR,
} from '@rfs/protocol/attributes';
import { XAttrProto_XAttrNamespaceProto as Namespace, type XAttrProto } from '@rfs/protocol/messages';
import type { ClusterDirectory } from './cluster-directory.js';

/** An extended attribute. Each character of its value is one byte. */
interface XAttr {
  readonly namespace: XAttrProto['namespace'];
  readonly name: string;
  readonly value: string;
}

/** What the mirror copies besides names and bytes. */
export interface MirroredAttributes {
  readonly owner: string;
  readonly group: string;
  readonly mode: number;
  readonly acl: readonly AclEntry[];
  readonly xattrs: readonly XAttr[];
  readonly modifiedMs: number;
  /** Undefined where it does not apply or is not copied. */
  readonly replication?: number | undefined;
}

/** Extended attributes that are not copied, because they control each cluster's own background work. */
const NOT_COPIED = [TIERING_RULE_XATTR, SATISFY_STORAGE_POLICY_XATTR, MIRROR_TARGET_XATTR];

/**
 * The S3 gateway's attributes that are valid for one content version, which identifies an inode and a block of one
 * cluster.
 */
const VERSIONED: readonly string[] = ['s3.object', 's3.public'];

/** @param isNew saves a call for an entry that was just created, and so has no extended attributes */
export async function fetchMirroredAttributes(
  client: DfsClient,
  status: FileStatus,
  isNew = false,
): Promise<MirroredAttributes> {
  const { path, owner, group, mode, modifiedMs } = status;
  const acl = status.hasAcl ? await client.attributes.aclEntries(path) : [];
  const xattrs = (isNew ? [] : await client.attributes.xattrs(path))
    .filter(({ namespace }) => namespace === Namespace.USER || namespace === Namespace.TRUSTED)
    .filter(({ namespace, name }) => !NOT_COPIED.some((each) => each.namespace === namespace && each.name === name))
    .map(({ namespace, name, value }) => ({ namespace, name, value: Buffer.from(value ?? []).toString('latin1') }))
    .sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
  const replication = status.kind === 'file' && !status.isErasureCoded ? status.replication : undefined;
  return {
    owner,
    group,
    mode,
    acl,
    xattrs: await translate(client, status, xattrs, 'portable'),
    modifiedMs,
    replication,
  };
}

/** The names of the attributes that are not as wanted. */
export function differingAttributes(have: MirroredAttributes, want: MirroredAttributes): (keyof MirroredAttributes)[] {
  return (['owner', 'group', 'mode', 'acl', 'xattrs', 'modifiedMs', 'replication'] as const).filter(
    (key) =>
      have[key] !== undefined && want[key] !== undefined && JSON.stringify(have[key]) !== JSON.stringify(want[key]),
  );
}

/** Sets the attributes that differ from the wanted ones. */
export async function setAttributes(
  client: DfsClient,
  status: FileStatus,
  want: MirroredAttributes,
  isNew = false,
): Promise<void> {
  const { path } = status;
  const have = await fetchMirroredAttributes(client, status, isNew);
  const differs = new Set(differingAttributes(have, want));
  if (differs.has('owner') || differs.has('group')) await client.setOwner(path, want.owner, want.group);
  if (differs.has('acl') && have.acl.length > 0) await client.attributes.removeAcl(path);
  if (differs.has('acl') && want.acl.length > 0)
    await client.attributes.setAcl(path, aclFromModeAndEntries(want.mode, want.acl));
  if (differs.has('acl') || differs.has('mode')) await client.setPermission(path, want.mode);
  if (differs.has('xattrs')) {
    const wanted = new Set(want.xattrs.map(keyOf));
    for (const { namespace, name, value } of have.xattrs) {
      if (!wanted.has(keyOf({ namespace, name, value })))
        await client.attributes.removeXAttr(path, { namespace, name });
    }
    for (const xattr of await translate(client, status, want.xattrs, 'local')) {
      await client.attributes.setXAttr(path, { ...xattr, value: Buffer.from(xattr.value, 'latin1') });
    }
  }
  if (differs.has('replication')) await client.setReplication(path, want.replication!);
  if (differs.has('modifiedMs')) await client.setTimes(path, want.modifiedMs, -1);
}

/** Makes the target's cluster exclude the directory from its background work. */
export async function markAsMirrorTarget(target: ClusterDirectory, sourceUri: string): Promise<void> {
  await target.client.attributes.setXAttr(target.root, { ...MIRROR_TARGET_XATTR, value: Buffer.from(sourceUri) });
}

/** Undoes `markAsMirrorTarget`, if the directory is marked. */
export async function unmarkTarget({ client, root }: ClusterDirectory): Promise<void> {
  const { namespace, name } = MIRROR_TARGET_XATTR;
  if ((await client.attributes.xattrs(root)).some((each) => each.namespace === namespace && each.name === name))
    await client.attributes.removeXAttr(root, MIRROR_TARGET_XATTR);
}

const keyOf = ({ namespace, name }: XAttr): string => `${namespace}.${name}`;

/**
 * Converts the content version in the S3 gateway's attributes to a cluster-independent form, or back, so that a copy
 * keeps its ETag and headers. Encrypted files are skipped: their attributes depend on a key that the copy lacks.
 */
async function translate(
  client: DfsClient,
  status: FileStatus,
  xattrs: readonly XAttr[],
  to: 'portable' | 'local',
): Promise<readonly XAttr[]> {
  if (status.isEncrypted || !xattrs.some(({ name }) => VERSIONED.includes(name))) return xattrs;
  const version = await contentVersion(client, status.path);
  if (version === undefined) return xattrs;
  const [local, portable] = [`"${version}"`, `"mirrored.${status.lengthBytes}"`];
  const exchange = (value: string): string =>
    to === 'local' ? value.replace(portable, local) : value.replace(local, portable);
  return xattrs.map((xattr) => (VERSIONED.includes(xattr.name) ? { ...xattr, value: exchange(xattr.value) } : xattr));
}

/** Undefined in Apache HDFS, which has no versions. */
async function contentVersion(client: DfsClient, path: string): Promise<string | undefined> {
  try {
    return (await client.entries.get(path))?.version;
  } catch (error) {
    if (error instanceof FailureError && error.failure.code === 'UnsupportedOperationException') return undefined;
    throw error;
  }
}
