import { isRefusal } from '@rfs/protocol/exceptions';
import type { RfsDeletedProto } from '@rfs/protocol/messages';
import type { NamenodeCalls } from '../namenodes/index.js';

/**
 * Deleted or replaced entries that are still retained (docs/data/deletion.md#undelete). Apache's namenode does not have
 * these calls.
 */
export class DfsUndelete {
  private readonly namenodes: NamenodeCalls;

  constructor(namenodes: NamenodeCalls) {
    this.namenodes = namenodes;
  }

  /** The entries that were deleted from a directory, sorted by name. Throws FailureError. */
  async *list(src: string): AsyncGenerator<RfsDeletedProto, void> {
    for (let startAfter: string | undefined = ''; startAfter !== undefined;) {
      const page: { entries: RfsDeletedProto[]; hasMore: boolean } = await this.namenodes.call('rfsListDeleted', {
        src,
        startAfter,
      });
      yield* page.entries;
      startAfter = page.hasMore ? page.entries.at(-1)?.cursor : undefined;
    }
  }

  /**
   * Restores an entry to `src`: the one with `fileId`, or else the one last deleted from that path. Throws
   * FailureError.
   */
  async undelete(src: string, fileId?: number): Promise<void> {
    await this.namenodes.call('rfsUndelete', { src, fileId });
  }

  /** Removes the entries that were deleted at or below `src` permanently, and counts them. Requires a superuser. Throws FailureError. */
  async purge(src: string): Promise<number> {
    let purged = 0;
    for (let hasMore = true; hasMore;) {
      const response = await this.namenodes.call('rfsPurgeDeleted', { src });
      purged += response.count;
      hasMore = response.hasMore;
    }
    return purged;
  }

  /** Like `purge`, for temporary files. It does nothing unless the caller is a superuser of rfs's namenodes. */
  async purgeIfPermitted(src: string): Promise<void> {
    await this.purge(src).catch((error) => {
      if (!isRefusal(error, 'AccessControlException', 'RpcNoSuchMethodException')) throw error;
    });
  }
}
