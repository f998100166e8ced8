import type { DfsClient } from '@rfs/client/dfs';
import { AccessBits, type Inode, type OpenFile, removeOrphanedStagedFiles } from '../files/index.js';
import { ErrnoError, type FuseFileSystem, type FuseRequestOf, type LookupReply } from '../fuse/index.js';
import { FILE_TYPE_MODE_BITS, type MountContext } from './context.js';
import { errnoOf, remapErrno } from './errors.js';

const RENAME_NOREPLACE = 1;
const TYPE_BITS = 0o170000;
/** HDFS has the sticky bit, but not setuid and setgid. */
export const SUPPORTED_MODE_MASK = 0o1777;

/** The options with which the namenode creates exactly this file, or fails. */
export function newFileOptions({ mode, umask }: { readonly mode: number; readonly umask: number }) {
  return { mode: mode & SUPPORTED_MODE_MASK & ~umask, unmaskedMode: mode & SUPPORTED_MODE_MASK, createParent: false };
}

/** The operations that find, make, move and remove names. */
export function namespaceOperations(context: MountContext) {
  const { inodes, recentNames } = context;
  const { clock, isInspecting } = context.options;

  async function lookup(request: FuseRequestOf<'lookup'>): Promise<LookupReply> {
    const recalled = await lookupInMemory(request);
    if (recalled !== undefined) return recalled;
    const asked = { version: inodes.version, askedMs: clock.monotonicMs() };
    const entry = await lookupInCluster(request);
    recentNames.remember(request, inodes.get(entry.nodeId), asked);
    return entry;
  }

  /** Answers with a recent name, but only for a system call that can neither change nor hold on to what it finds. */
  async function lookupInMemory(request: FuseRequestOf<'lookup'>): Promise<LookupReply | undefined> {
    const { nodeId, name, threadId } = request;
    const parent = inodes.get(nodeId);
    if (recentNames.recall(request, parent, name) === undefined || !(await isInspecting?.(threadId))) return undefined;
    // The name may have changed during the test.
    const recent = recentNames.recall(request, parent, name);
    if (recent === undefined || context.openFileOf(recent.inode) !== undefined) return undefined;
    const entry = context.enter(parent, name, recent.inode.status);
    return { ...entry, validMs: 0, attributes: { ...entry.attributes, validMs: recent.validMs } };
  }

  async function lookupInCluster(request: FuseRequestOf<'lookup'>): Promise<LookupReply> {
    const { inode: parent, client } = context.target(request);
    const { name } = request;
    const { version } = inodes;
    const status = await client.getFileLinkInfo(parent.addressOf(name));
    // /.reserved has no owner and no inode. It would show each inode a second time.
    if (status === undefined || (name === '.reserved' && status.owner === '')) {
      inodes.unplace(parent.children?.get(name));
      throw new ErrnoError('ENOENT');
    }
    const known = inodes.known(status);
    if (known === undefined || (known.changedAt <= version && context.openFileOf(known) === undefined)) {
      return context.enter(parent, name, status);
    }
    try {
      await context.refresh(known, client);
    } catch (error) {
      if (context.openFileOf(known)?.state !== 'stale') throw error;
      return context.enter(parent, name, status);
    }
    return context.enter(parent, name, known.status);
  }

  async function make(request: FuseRequestOf<'lookup'>, call: (client: DfsClient, path: string) => Promise<unknown>) {
    const { inode: parent, client } = context.writableTarget(request);
    await call(client, parent.addressOf(request.name));
    inodes.changed(parent);
    return lookupInCluster(request);
  }

  /**
   * Runs a call that deletes the entry with this name. If another client has renamed the known inode, the entry is a
   * different inode.
   */
  async function deleting(parent: Inode, name: string, client: DfsClient, call: () => Promise<void>): Promise<void> {
    const inode = parent.children?.get(name);
    const file = context.openFileOf(inode);
    // Checks access first: spooling the file ends its append, which a user without delete permission must not trigger.
    if (file !== undefined && context.options.allowsOthers) await client.checkAccess(parent.address, AccessBits.WRITE);
    // Publishing may be skipped only if the inode itself is gone. Other errors of this check are ignored, because the
    // name is already deleted.
    const isGone = ({ inode }: OpenFile) =>
      inode.refresh(client).then(
        () => false,
        (error) => errnoOf(error)?.errno === 'ESTALE',
      );
    await (file === undefined ? call() : file.unlink(client, () => call().then(() => isGone(file))));
    inodes.unplace(inode);
    inodes.changed(parent);
  }

  async function remove(request: FuseRequestOf<'unlink'>): Promise<void> {
    const { inode: parent, client } = context.writableTarget(request);
    await deleting(parent, request.name, client, async () => {
      if (!(await client.delete(parent.addressOf(request.name), false))) throw new ErrnoError('ENOENT');
    });
  }

  async function rmdir(request: FuseRequestOf<'rmdir'>): Promise<void> {
    await remove(request).catch(async (error) => {
      if (errnoOf(error)?.errno !== 'ENOTEMPTY') throw error;
      // A killed mount may have left files that no listing shows.
      const { inode: parent, client } = context.target(request);
      await removeOrphanedStagedFiles(client, parent.addressOf(request.name)).catch(remapErrno('EACCES', 'ENOTEMPTY'));
      await remove(request);
    });
  }

  async function rename(request: FuseRequestOf<'rename'>): Promise<void> {
    const { name, newName, flags, uid } = request;
    if ((flags & ~RENAME_NOREPLACE) !== 0) throw new ErrnoError('EINVAL');
    const { inode: parent, client } = context.writableTarget(request);
    const { inode: newParent } = context.writableTarget({ nodeId: request.newParentId, uid });
    await deleting(newParent, newName, client, () =>
      client.rename2(parent.addressOf(name), newParent.addressOf(newName), { overwrite: flags === 0 }),
    );
    const moved = parent.children?.get(name);
    if (moved !== undefined) inodes.place(moved, newParent, newName);
    inodes.changed(parent);
  }

  return {
    lookup,
    rename,
    rename2: rename,
    unlink: remove,
    rmdir,
    forget: async ({ nodeId, lookups }) => inodes.forget(nodeId, lookups),
    async batchForget(request) {
      for (const { nodeId, lookups } of request.inodes) inodes.forget(nodeId, lookups);
    },
    mkdir(request) {
      const { mode, unmaskedMode } = newFileOptions(request);
      return make(request, (client, path) => client.mkdirExclusive(path, mode, unmaskedMode));
    },
    async mknod(request) {
      if ((request.mode & TYPE_BITS) !== FILE_TYPE_MODE_BITS.file)
        throw new ErrnoError('EPERM', 'HDFS has no special files');
      return make(request, async (client, path) => (await client.create(path, newFileOptions(request))).close());
    },
    symlink: (request) =>
      make(request, (client, path) => client.createSymlink(request.target, path).catch(remapErrno('ENOTSUP', 'EPERM'))),
    readlink: async ({ nodeId }) => Buffer.from(inodes.get(nodeId).status.linkTarget ?? ''),
    async link() {
      throw new ErrnoError('EPERM', 'HDFS has no hard links');
    },
  } satisfies Partial<FuseFileSystem>;
}
