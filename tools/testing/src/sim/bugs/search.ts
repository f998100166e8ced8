import { drawSimPlan } from '../plan.js';
import { runClusterSimulation, SIM_EVENTS } from '../simulate.js';
import type { PlantedBug } from './planted-bugs.js';

/** So that a search ends even if no world has what a bug needs. */
const MAX_DRAWN = 1_000_000;

/**
 * Draws ordinary seeds from `first` on, and runs those whose world has what the bug needs, until one finds it or `runs`
 * have not. Returns how many seeds were drawn and run, and what the last one has found.
 */
export function findPlantedBug({ variant, needs, bugHooks }: PlantedBug, first: number, runs: number) {
  let [drawn, run] = [0, 0];
  while (run < runs && drawn < MAX_DRAWN) {
    const options = { ...variant, seed: first + drawn++, events: SIM_EVENTS };
    const plan = drawSimPlan(options);
    if (!needs.every((isMet) => isMet(plan))) continue;
    run++;
    const { violation } = runClusterSimulation(options, bugHooks);
    if (violation !== undefined) return { drawn, run, violation };
  }
  return { drawn, run, violation: undefined };
}
