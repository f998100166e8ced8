import { ErrnoError, type FuseFileSystem, type FuseRequestOf } from '../fuse/index.js';
import { LockFile, type LockTarget } from '../locks/index.js';
import type { MountContext } from './context.js';

/** The operations of fcntl(2) and flock(2). Closing a descriptor also ends locks: see `flush` and `release`. */
export function lockOperations(context: MountContext) {
  /** The waiting requests, by their ids. */
  const waiting = new Map<number | undefined, AbortController>();

  function locksOf(request: FuseRequestOf<'setlk'>, isChange: boolean) {
    const { file, handle } = context.descriptors.get(request.handle);
    const { inode } = file;
    const isDeleted = file.state === 'unlinked';
    const mayCreate = !isDeleted && !inode.isInSnapshot && !context.options.isReadOnly;
    const target: LockTarget = { client: handle.client, lockPath: mayCreate ? LockFile.pathOf(inode) : undefined };
    if (isChange && request.type === 'write' && !isDeleted && target.lockPath === undefined)
      throw new ErrnoError(
        'ENOLCK',
        "a write lock needs a lock file, but the file's directory is read-only or unknown",
      );
    return { locks: context.locksOf(file), target };
  }

  return {
    async getlk(request) {
      const { locks, target } = locksOf(request, false);
      return locks.findConflict(request, target);
    },

    async setlk(request) {
      const { locks, target } = locksOf(request, true);
      if (!(await locks.trySet(request, target))) throw new ErrnoError('EAGAIN');
    },

    async setlkw(request) {
      const { locks, target } = locksOf(request, true);
      const interruption = new AbortController();
      waiting.set(request.requestId, interruption);
      await locks.set(request, target, interruption.signal).finally(() => waiting.delete(request.requestId));
    },

    /** A program has got a signal. */
    async interrupt({ interruptedId }) {
      waiting.get(interruptedId)?.abort();
    },
  } satisfies Partial<FuseFileSystem>;
}
