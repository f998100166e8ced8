import type { Clock, Random } from '@rfs/base/env';
import type { BlockMapLoaderPacing } from '@rfs/namenode/datanodes';

const MAX_ROWS = 40;
const MAX_DELAY_MS = 150;

/** Rebuilds the block map in small steps with pauses, so that the log changes the store between them. */
export function slowBlockMapRebuild(clock: Clock, random: Random): BlockMapLoaderPacing {
  const add: BlockMapLoaderPacing['queue']['add'] = (work) => {
    clock.setTimer(random.below(MAX_DELAY_MS), () => {
      while (work.step() !== true) {
        if (random.below(4) > 0) continue;
        add(work);
        return;
      }
    });
  };
  return { stepRows: 1 + random.below(MAX_ROWS), queue: { add } };
}
