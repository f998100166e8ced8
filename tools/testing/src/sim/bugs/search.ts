import { type BugSearchResult, type BugSearchTarget, searchForBug } from '../bug-search.js';
import { simCommandOf } from '../commands.js';
import type { SimOptions } from '../options.js';
import { drawSimPlan } from '../plan.js';
import { runClusterSimulation, SIM_EVENTS } from '../simulate.js';
import type { PlantedBug } from './planted-bugs.js';

/** {@link searchForBug} with ordinary seeds of the cluster simulation. */
export function findPlantedBug(
  { variant, needs, bugHooks }: PlantedBug,
  first: number,
  runs: number,
): Promise<BugSearchResult> {
  const optionsOf = (seed: number): SimOptions => ({ ...variant, seed, events: SIM_EVENTS });
  const target: BugSearchTarget = {
    fits: (seed) => {
      const plan = drawSimPlan(optionsOf(seed));
      return needs.every((isMet) => isMet(plan));
    },
    run: (seed, isPlanted) => runClusterSimulation(optionsOf(seed), isPlanted ? bugHooks : {}).violation,
    commandOf: (seed) => simCommandOf(seed, variant ?? {}),
  };
  return searchForBug(target, first, runs);
}
