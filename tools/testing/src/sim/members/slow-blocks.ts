import type { Clock, Random } from '@rfs/base/seams';
import type { Store } from '@rfs/base/store';
import { type BlockSource, blocksIn, type OpenBlockSource } from '@rfs/namenode/namespace';

const MOST_ROWS = 40;
const MOST_DELAY_MS = 150;

/** Stands for the thread that reads blocks after a start. Its batches come late, and are from an older state. */
export function slowBlocks(store: Store, clock: Clock, random: Random): OpenBlockSource {
  return (arrived) => {
    const open = (): BlockSource => blocksIn(store.snapshot(), 1 + random.below(MOST_ROWS));
    // The thread may open its view after more entries were applied.
    let source = random.below(2) === 0 ? open() : undefined;
    let isReady = false;
    let isClosed = false;
    return {
      next: () => {
        if (isReady) {
          isReady = random.below(4) > 0;
          source ??= open();
          return source.next();
        }
        clock.setTimer(random.below(MOST_DELAY_MS), () => {
          isReady = true;
          if (!isClosed) arrived();
        });
        return undefined;
      },
      close: () => {
        isClosed = true;
      },
    };
  };
}
