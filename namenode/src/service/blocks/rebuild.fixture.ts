import type { BlockManager } from '../../blocks/index.js';
import { type BlockSource, blocksIn, type StateMachine } from '../../namespace/index.js';
import { Rebuild } from './rebuild.js';

/** A rebuild that the test steps through itself. By default, it reads the state of this moment. */
export function manualRebuild(
  machine: StateMachine,
  blocks: BlockManager,
  source: BlockSource = blocksIn(machine.snapshot()),
  done: () => void = () => undefined,
): Rebuild {
  const rebuild = new Rebuild(machine, blocks, () => source, { add: () => undefined }, done);
  rebuild.caughtUp();
  return rebuild;
}
