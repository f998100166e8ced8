import { register } from 'node:module';
import { ACTIVE_BUG, DATA_PATH_BUGS } from './planted-bugs.js';

register('./loader.js', import.meta.url);
const { drawPlan } = await import('../plan.js');
const { runDataPathSimulation } = await import('../simulation.js');

/**
 * Runs seeds from `first` on until one finds the bug. Returns that seed and what it has found, or undefined after `runs` runs.
 * No module of the product may be loaded before this one.
 */
export async function findDataPathBug(name: string, first: number, runs: number, print?: (line: string) => void) {
  Reflect.set(globalThis, ACTIVE_BUG, name);
  const { needs = () => true } = DATA_PATH_BUGS[name]!;
  for (let [seed, run] = [first, 0]; run < runs; seed++) {
    if (!needs(drawPlan(seed))) continue;
    run++;
    const { violation } = await runDataPathSimulation(seed, print);
    if (violation !== undefined) return { seed, runs: run, violation };
  }
  return undefined;
}
