import assert from 'node:assert/strict';
import type { DfsClient, FileStatus } from '@rfs/client/dfs';
import { formatAclEntry, MIRROR_TARGET_XATTR } from '@rfs/protocol/attributes';
import type { ClusterDirectory } from '../engine/index.js';
import { entriesBelow } from './random-tree-mutator.js';

/** All bytes of a file. */
export async function readWholeFile(client: DfsClient, path: string, lengthBytes?: number): Promise<Buffer> {
  const stream = await client.open(path);
  const bytes = Buffer.alloc(lengthBytes ?? stream.lengthBytes);
  await stream.read(0, bytes);
  return bytes;
}

/**
 * Checks that two trees have the same names, bytes, times and attributes. It shares no code with the mirror's own comparison.
 * @param openIds inodes of the original that were being written: the copy needs only their first bytes
 */
export async function assertEqualTrees(
  original: ClusterDirectory,
  copy: ClusterDirectory,
  openIds: ReadonlySet<number> = new Set(),
): Promise<void> {
  const [wanted, found] = await Promise.all([entriesOf(original), entriesOf(copy)]);
  assert.deepEqual([...found.keys()].sort(), [...wanted.keys()].sort());
  const checks = [...wanted].map(async ([path, status]) => {
    const copied = found.get(path)!;
    const compared = openIds.has(status.fileId)
      ? { ...status, lengthBytes: Math.min(copied.lengthBytes, status.lengthBytes), modifiedMs: copied.modifiedMs }
      : status;
    assert.deepEqual(
      { path, ...(await describe(copy.client, copied)) },
      { path, ...(await describe(original.client, compared)) },
    );
  });
  await Promise.all(checks);
}

async function entriesOf({ client, root }: ClusterDirectory): Promise<Map<string, FileStatus>> {
  const entries = [(await client.getFileInfo(root))!, ...(await entriesBelow(client, root))];
  return new Map(entries.map((status) => [status.path.slice(root.length), status]));
}

async function describe(client: DfsClient, status: FileStatus) {
  const { path, kind, owner, group, mode, modifiedMs, lengthBytes, replication, blockSizeBytes, hasAcl } = status;
  return {
    ...{ kind, owner, group, mode, lengthBytes, replication, blockSizeBytes },
    // An entry that comes and goes between two snapshots changes the time of its directory, and no diff shows that.
    modifiedMs: kind === 'file' ? modifiedMs : undefined,
    acl: hasAcl ? (await client.attributes.aclEntries(path)).map(formatAclEntry) : [],
    xattrs: (await client.attributes.xattrs(path))
      .filter(({ name }) => name !== MIRROR_TARGET_XATTR.name)
      .map(({ name, value }) => `${name}=${Buffer.from(value ?? []).toString('hex')}`),
    bytes: lengthBytes > 0 ? (await readWholeFile(client, path, lengthBytes)).toString('hex') : '',
  };
}
