import { ErrnoError, type FuseFileSystem, type FuseRequestHeader, hasFatalSignal } from '../fuse/index.js';
import type { MountContext } from './context.js';

/**
 * Lets a signal kill a program that waits for the cluster in a request that changes nothing. Linux waits for the reply
 * even after SIGKILL. Other signals do not end the request, because programs do not expect EINTR from stat(2).
 */
export function withInterruptions({ inodes, options }: MountContext, files: FuseFileSystem): FuseFileSystem {
  const waiting = new Map<number | undefined, { readonly threadId: number; readonly end: () => void }>();

  /** @param undo gets a result that the kernel has not received */
  function interruptible<Request extends FuseRequestHeader, Result>(
    operation: (request: Request) => Promise<Result>,
    undo?: (result: Result) => void,
  ): (request: Request) => Promise<Result> {
    return (request) =>
      new Promise((resolve, reject) => {
        const { requestId, threadId } = request;
        let hasEnded = false;
        const end = (): void => {
          hasEnded = true;
          reject(new ErrnoError('EINTR'));
        };
        waiting.set(requestId, { threadId, end });
        operation(request)
          .finally(() => waiting.delete(requestId))
          .then((result) => (hasEnded ? undo?.(result) : resolve(result)), reject);
      });
  }

  return {
    ...files,
    lookup: interruptible(files.lookup, ({ nodeId }) => inodes.forget(nodeId, 1)),
    getattr: interruptible(files.getattr),
    access: interruptible(files.access),
    statfs: interruptible(files.statfs),
    getxattr: interruptible(files.getxattr),
    listxattr: interruptible(files.listxattr),
    async interrupt(request) {
      await files.interrupt(request);
      const found = waiting.get(request.interruptedId);
      if (found !== undefined && (await hasFatalSignal(found.threadId, options.clock))) found.end();
    },
  };
}
