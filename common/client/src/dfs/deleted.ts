import type { RfsDeletedProto } from '@rfs/protocol/messages';
import type { NamenodeCalls } from '../namenodes/index.js';

/**
 * What was deleted or replaced, and is retained (docs/guides/data/undelete.md). Apache's namenode does not have these
 * calls.
 */
export class DfsDeleted {
  private readonly namenodes: NamenodeCalls;

  constructor(namenodes: NamenodeCalls) {
    this.namenodes = namenodes;
  }

  /** The entries that were deleted from a directory, sorted by name. Throws FailureError. */
  async *list(src: string): AsyncGenerator<RfsDeletedProto, void> {
    for (let startAfter: string | undefined = ''; startAfter !== undefined; ) {
      const page: { entries: RfsDeletedProto[]; hasMore: boolean } = await this.namenodes.call('rfsListDeleted', {
        src,
        startAfter,
      });
      yield* page.entries;
      startAfter = page.hasMore ? page.entries.at(-1)?.cursor : undefined;
    }
  }

  /** Puts an entry at `src`: the one with this id, or else the one that was last deleted from there. Throws FailureError. */
  async undelete(src: string, fileId?: number): Promise<void> {
    await this.namenodes.call('rfsUndelete', { src, fileId });
  }
}
