import { registerHooks } from 'node:module';
import { commandOf } from '../command-line.js';
import type { SimOptions } from '../options.js';
import type { PlantedBug } from './planted-bug.js';
import { type BugSearchResult, type BugSearchTarget, searchForBug } from './search.js';
import { ACTIVE_BUG, withPlantedBugs } from './source-patches.js';

// Plants the bugs while modules are loaded, so the product has no switches for them. No such module may be loaded before this one.
registerHooks({
  load(url, context, next) {
    const loaded = next(url, context);
    if (loaded.format !== 'module') return loaded;
    return { ...loaded, source: withPlantedBugs(url, Buffer.from(loaded.source as Uint8Array).toString()) };
  },
});
const { drawSimPlan } = await import('../plan.js');
const { runSimulation } = await import('../simulate.js');
export const { PLANTED_BUGS } = await import('./planted-bugs.js');

/**
 * {@link searchForBug} with ordinary seeds.
 * @param print gets the logs of the runs with the bug
 */
export function findPlantedBug(
  { name, variant, needs, checks, bugHooks = {} }: PlantedBug,
  first: number,
  runs: number,
  print?: (line: string) => void,
): Promise<BugSearchResult> {
  const optionsOf = (seed: number): SimOptions => ({ real: false, ...variant, seed });
  const target: BugSearchTarget = {
    fits: (seed) => {
      const plan = drawSimPlan(optionsOf(seed));
      return needs.every((isMet) => isMet(plan));
    },
    run: async (seed, isPlanted) => {
      Reflect.set(globalThis, ACTIVE_BUG, isPlanted ? name : undefined);
      const { violation } = await (isPlanted
        ? runSimulation(optionsOf(seed), bugHooks, print)
        : runSimulation(optionsOf(seed)));
      return isPlanted && violation !== undefined && checks?.includes(violation.check) === false
        ? undefined
        : violation;
    },
    commandOf: (seed) => commandOf(optionsOf(seed)),
  };
  return searchForBug(target, first, runs);
}
