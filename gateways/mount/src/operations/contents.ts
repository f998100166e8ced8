import { type OpenFile, type OpenFileHandle, ReadCursor, statusOfFileOpenedForWrite } from '../files/index.js';
import {
  type FuseFileSystem,
  type FuseRequestOf,
  isThreadInOtherProcess,
  isThreadKilled,
  type OpenReply,
  threadHasFileOpen,
} from '../fuse/index.js';
import type { KernelFileHandle, MountContext } from './context.js';
import { remapErrno } from './errors.js';
import { newFileOptions } from './namespace.js';

// The flags of open(2) on Linux.
const O_ACCMODE = 3;
const O_RDONLY = 0;
const O_WRONLY = 1;
const O_RDWR = 2;
const O_EXCL = 0o200;
const O_TRUNC = 0o1000;
const O_APPEND = 0o2000;
/** O_SYNC has this bit too. */
const O_DSYNC = 0o10000;
/** The flags by which a descriptor is recognized in /proc. */
const SHOWN_FLAGS = O_ACCMODE | O_APPEND;

/** The operations that open, read and write files. */
export function contentOperations(context: MountContext) {
  const { inodes, kernel, descriptors } = context;

  /**
   * A shared mapping needs the page cache. Other writable handles use direct I/O, which saves a copy, lets an append go
   * to another offset than the kernel expects, and makes mmap(2) fail. In both modes each write(2) reaches the mount
   * immediately, and gets its own error.
   */
  function opened(file: OpenFile, handle: OpenFileHandle, { flags, threadId }: FuseRequestOf<'open'>): OpenReply {
    const descriptor = { file, handle, flags: flags & SHOWN_FLAGS, openerId: threadId, writerId: threadId };
    return { handle: descriptors.add(descriptor), isDirect: handle.writes && !handle.canMap };
  }

  /**
   * True when close(2) closes only a copy of a descriptor. A child process does so when it starts a program or exits, and shells
   * and dd between O_TRUNC and the first write. After a wrong guess of true, RELEASE publishes the changes.
   */
  async function isCopy(descriptor: KernelFileHandle, closerId: number): Promise<boolean> {
    const { file, handle, flags, openerId, writerId } = descriptor;
    if (!file.hasUnpublished) return false;
    if (isThreadInOtherProcess(writerId, closerId)) return true;
    if (file.rewriter !== handle) return false;
    // /proc cannot distinguish two handles that one process has opened with the same flags.
    const isTwin = (other: KernelFileHandle) =>
      other !== descriptor &&
      other.file === file &&
      other.flags === flags &&
      !isThreadInOtherProcess(other.openerId, openerId);
    const isEmpty = file.lengthBytes === 0;
    if (!isEmpty && descriptors.all().some(isTwin)) return false;
    const found = await Promise.all(
      [...new Set([closerId, openerId])].map((id) => findDescriptor(context, descriptor, id)),
    );
    return found.some((isFound) => isFound ?? isEmpty);
  }

  return {
    async open(request) {
      const inode = inodes.get(request.nodeId);
      const before = context.attributesOf(inode);
      const { file, handle } = await open(context, request);
      // A program that opens a file sees everything that was flushed before, regardless of the kernel's cache.
      const { lengthBytes, modifiedMs, validMs } = context.attributesOf(inode);
      if (lengthBytes !== before.lengthBytes || modifiedMs !== before.modifiedMs || validMs === 0)
        kernel.invalidateAttributes(inode.id);
      return opened(file, handle, request);
    },

    async create(request) {
      const { inode: parent, client } = context.writableTarget(request);
      const { name, flags } = request;
      const creating = client.create(parent.addressOf(name), { ...newFileOptions(request), syncBlocks: true });
      // If another client created the file first, the kernel looks the name up again and opens that file.
      const stream = await ((flags & O_EXCL) === 0 ? creating.catch(remapErrno('EEXIST', 'ESTALE')) : creating);
      const handle = handleOf(context, { ...request, flags: flags & ~O_TRUNC });
      if (!handle.writes) await stream.close();
      inodes.changed(parent);
      // The response to create has the status, but closing the file has changed its modification time.
      const entry = context.enter(
        parent,
        name,
        handle.writes ? stream.status : await statusOfFileOpenedForWrite(client, stream),
      );
      const file = context.acquire(inodes.get(entry.nodeId));
      file.created(handle, stream);
      return { ...entry, attributes: context.attributesOf(file.inode), ...opened(file, handle, request) };
    },

    read(request) {
      const { file, handle } = descriptors.get(request.handle);
      return file.read(handle, request.offset, request.into);
    },

    async write(request) {
      const { offset, flags, bytes, threadId, isWriteback } = request;
      const descriptor = descriptors.get(request.handle);
      const { file, handle } = descriptor;
      descriptor.writerId = isWriteback ? 0 : threadId;
      if (isWriteback) return file.writeBack(handle, offset, bytes);
      // For O_APPEND, the kernel sends the length that it has cached. Another machine may have appended since.
      await file.write(handle, (flags & O_APPEND) === 0 ? offset : undefined, bytes);
      // For a direct handle the kernel sends no FSYNC. It sets this flag also for RWF_SYNC and RWF_DSYNC.
      if ((flags & O_DSYNC) !== 0) await file.sync(handle);
    },

    fsync(request) {
      const { file, handle } = descriptors.get(request.handle);
      return file.sync(handle);
    },

    async flush(request) {
      const descriptor = descriptors.get(request.handle);
      const { file, handle } = descriptor;
      try {
        if (!handle.writes) return;
        // A child that only closes its inherited copy may be in execve(2), where reading /proc blocks.
        if (file.rewriter === handle && !isThreadInOtherProcess(descriptor.writerId, request.threadId))
          handle.isKilled = await isThreadKilled(request.threadId, context.options.clock);
        // Invalidates the cached attributes: completing a file sets its modification time, and a failure reverts its
        // length.
        await file
          .close(handle, await isCopy(descriptor, request.threadId))
          .finally(() => kernel.invalidateAttributes(file.inode.id));
      } finally {
        // Locks end after the changes are published, so that the next holder sees them.
        await context.locks.get(file)?.remove(({ owner, isFlock }) => !isFlock && owner === request.lockOwner);
      }
    },

    /** close(2) does not wait for this request, so a lock that is requested meanwhile must not find the old one. */
    async release(request) {
      const { file, handle } = descriptors.remove(request.handle);
      const closing = context.release(file, handle);
      const unlocking = context.locks.get(file)?.remove((lock) => lock.handle === request.handle, closing);
      await Promise.all([closing, unlocking]).finally(() => unlocking);
    },
  } satisfies Partial<FuseFileSystem>;
}

/** truncate(2), which is an open, an ftruncate and a close. */
export async function truncate(
  context: MountContext,
  request: Omit<FuseRequestOf<'open'>, 'flags'>,
  lengthBytes: number,
): Promise<void> {
  const { inode, client } = context.target(request);
  await context.checkName(inode, client);
  const { file, handle } = await open(context, { ...request, flags: O_WRONLY });
  try {
    await file.resize(handle, lengthBytes);
    await file.close(handle, false);
  } finally {
    await context.release(file, handle);
  }
}

async function open(
  context: MountContext,
  request: FuseRequestOf<'open'>,
): Promise<{ file: OpenFile; handle: OpenFileHandle }> {
  const handle = handleOf(context, request);
  const truncates = (request.flags & O_TRUNC) !== 0;
  const { inode, client } = handle.writes ? context.writableTarget(request) : context.target(request);
  if (truncates) await context.checkName(inode, client);
  const rewriter = handle.writes ? context.openFileOf(inode)?.rewriter : undefined;
  const rewriting = rewriter && context.descriptors.all().find((other) => other.handle === rewriter);
  // A process that has inherited the descriptor may open the file again, as `>> /dev/stderr` does.
  if (rewriting && (await findDescriptor(context, rewriting, request.threadId)) === false)
    handle.excludedBy = rewriting.handle;
  const file = context.acquire(inode);
  try {
    await file.open(handle, truncates);
    // A read-only handle cannot write, so the truncation is published immediately.
    if (truncates && (request.flags & O_ACCMODE) === O_RDONLY) await file.close(handle, false);
  } catch (error) {
    await context.release(file, handle);
    throw error;
  }
  return { file, handle };
}

function handleOf(context: MountContext, request: FuseRequestOf<'open'>): OpenFileHandle {
  const { flags } = request;
  const access = flags & O_ACCMODE;
  return {
    client: context.target(request).client,
    cursor: new ReadCursor(context.options.clock),
    reads: access !== O_WRONLY,
    writes: access !== O_RDONLY || (flags & O_TRUNC) !== 0,
    canMap: access === O_RDWR && (flags & O_APPEND) === 0,
  };
}

/** Like `threadHasFileOpen`, for a copy of this descriptor. */
function findDescriptor(
  context: MountContext,
  { file, flags }: KernelFileHandle,
  threadId: number,
): Promise<boolean | undefined> {
  const { device, clock } = context.options;
  const hasFlags = (shown: number) => (shown & SHOWN_FLAGS) === flags;
  return threadHasFileOpen(threadId, { inodeNumber: context.numberOf(file.inode), device, hasFlags }, clock);
}
