import type { BlockManager } from '../blocks/index.js';
import type { StateMachine } from '../namespace/index.js';
import { BlockMapLoader } from './block-map-loader.js';

/** A rebuild that the test steps through itself.  */
export function manualBlockMapLoader(
  machine: StateMachine,
  blocks: BlockManager,
  stepRows = 500,
  done: () => void = () => undefined,
): BlockMapLoader {
  const rebuild = new BlockMapLoader(machine, blocks, { stepRows, queue: { add: () => undefined } }, done);
  rebuild.caughtUp();
  return rebuild;
}
