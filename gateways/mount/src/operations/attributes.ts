import type { DfsClient } from '@rfs/client/dfs';
import { AccessBits, type Inode } from '../files/index.js';
import { ErrnoError, type FuseFileSystem, type FuseRequestOf } from '../fuse/index.js';
import { truncate } from './contents.js';
import type { MountContext } from './context.js';
import { errnoOf, remapErrno } from './errors.js';
import { SUPPORTED_MODE_MASK } from './namespace.js';

/** What df shows as the limit for the number of files, where there is none. */
const MANY_INODES = 2 ** 32;

type Changes = FuseRequestOf<'setattr'>;

/** The operations behind stat, chmod, chown, utimes, truncate, access and df. */
export function attributeOperations(context: MountContext) {
  const { inodes } = context;
  const { users, groups } = context.options;

  async function resize(request: Changes): Promise<void> {
    const { lengthBytes } = request;
    if (lengthBytes === undefined) return;
    if (request.handle === undefined) return truncate(context, request, lengthBytes);
    const { file, handle } = context.descriptors.get(request.handle);
    await file.resize(handle, lengthBytes);
  }

  async function setOwner(inode: Inode, client: DfsClient, { ownerId, groupId }: Changes): Promise<void> {
    if (ownerId === undefined && groupId === undefined) return;
    // An owner or group that is unknown on this machine is shown as nobody. A chown to the displayed id must not
    // replace the real name.
    await context.refresh(inode, client);
    const shown = context.attributesOf(inode);
    const owner = ownerId === undefined || ownerId === shown.uid ? undefined : users.name(ownerId);
    const group = groupId === undefined || groupId === shown.gid ? undefined : groups.name(groupId);
    if (owner === undefined && group === undefined) return;
    await client.setOwner(inode.address, owner, group).catch(remapErrno('EACCES', 'EPERM'));
  }

  async function setMode(inode: Inode, client: DfsClient, { mode }: Changes): Promise<void> {
    if (mode === undefined) return;
    await client.setPermission(inode.address, mode & SUPPORTED_MODE_MASK).catch(remapErrno('EACCES', 'EPERM'));
  }

  async function setTimes(inode: Inode, client: DfsClient, { modifiedMs, accessedMs }: Changes): Promise<void> {
    if (modifiedMs === undefined && accessedMs === undefined) return;
    if (Math.min(modifiedMs ?? 0, accessedMs ?? 0) < 0) throw new ErrnoError('EINVAL', 'a time before 1970');
    await (context.openFileOf(inode) ?? inode).setTimes(client, modifiedMs, accessedMs);
  }

  return {
    async getattr(request) {
      const { inode, client } = context.target(request);
      const file = context.openFileOf(inode);
      // The kernel requests the attributes after each write, and the namenode does not know about spooled changes.
      if (file?.hasUnpublished) return context.attributesOf(inode);
      // The kernel also requests them before each read of a file that is open for update, whose attributes it may not
      // cache.
      const isKnown =
        request.isForRead && file?.isBeingUpdated && !file.isGrowing && inode.changedAt <= file.refreshedAt;
      if (isKnown && file.state !== 'stale') return context.attributesOf(inode);
      try {
        await context.refresh(inode, client);
      } catch (error) {
        if (errnoOf(error)?.errno !== 'ESTALE') throw error;
        // The kernel repeats the lookup, which must not be answered from memory.
        inodes.changed(inode);
        if (file === undefined || file.state === 'stale') throw error;
        // fstat(2) must work for a deleted file. The file's name is invalidated, so that the kernel looks it up again.
        if (inode.place !== undefined) void context.kernel.invalidateName(inode.place.parent.id, inode.place.name);
        inodes.unplace(inode);
        return { ...context.attributesOf(inode), links: 0 };
      }
      return context.attributesOf(inode);
    },

    async setattr(request) {
      const { inode, client } = context.writableTarget(request);
      // HDFS cannot change the attributes of a symlink. tar and cp try to for every symlink, and its owner and times
      // have no effect, so the change is ignored.
      if (inode.status.kind !== 'link') {
        await resize(request);
        for (const step of [setTimes, setMode, setOwner]) await step(inode, client, request);
      }
      inodes.changed(inode);
      await context.refresh(inode, client);
      return context.attributesOf(inode);
    },

    async access(request) {
      const { inode, client } =
        (request.bits & AccessBits.WRITE) === 0 ? context.target(request) : context.writableTarget(request);
      if (inode.address.endsWith('/.snapshot')) return;
      // No policy of Ranger allows a check without access bits, so F_OK requests the status.
      await (request.bits === 0 ? context.refresh(inode, client) : client.checkAccess(inode.address, request.bits));
    },

    /** The quotas of the mounted directory, where they are lower than the capacity. Bytes count with all replicas. */
    async statfs({ uid }) {
      const client = context.options.clientOf(uid);
      const [cluster, usage] = await Promise.all([
        client.fsStats(),
        client.getQuotaUsage(inodes.root.address).catch((error) => {
          // This user may not see the quotas.
          if (errnoOf(error)?.errno !== 'EACCES') throw error;
        }),
      ]);
      const { spaceQuotaBytes = -1, spaceConsumedBytes = 0, quota = -1, fileAndDirectoryCount = 0 } = usage ?? {};
      const quotaBytes = spaceQuotaBytes < 0 ? Number.POSITIVE_INFINITY : spaceQuotaBytes;
      const totalInodes = quota < 0 ? MANY_INODES : Math.min(quota, MANY_INODES);
      return {
        totalBytes: Math.min(cluster.capacityBytes, quotaBytes),
        freeBytes: Math.max(0, Math.min(cluster.remainingBytes, quotaBytes - spaceConsumedBytes)),
        totalInodes,
        freeInodes: Math.max(0, totalInodes - fileAndDirectoryCount),
      };
    },
  } satisfies Partial<FuseFileSystem>;
}
