import { forEachConcurrently } from '@rfs/base/collections';
import { FailureError, summarizeMessage } from '@rfs/base/failure';
import type { WalkedFile } from '@rfs/client/data-movement';

/** The exit code of a command that SIGINT has ended. */
export const EXIT_INTERRUPTED = 130;

/** Refusals that every other file would get too. */
const FATAL = ['AccessControlException', 'SafeModeException', 'RpcNoSuchMethodException'];

/**
 * Works on `width` files at a time. A file that is refused goes to `failed`, and the others continue. It returns or
 * throws only when no work is running any more.
 */
export async function forEachFileConcurrently(
  files: AsyncGenerator<WalkedFile, void>,
  width: number,
  work: (file: WalkedFile) => Promise<void>,
  failed: (file: WalkedFile, reason: string) => void,
): Promise<void> {
  await forEachConcurrently(files, width, async (file) => {
    try {
      await work(file);
    } catch (error) {
      if (!(error instanceof FailureError) || FATAL.includes(error.failure.code)) throw error;
      failed(file, summarizeMessage(error.message));
    }
  });
}
