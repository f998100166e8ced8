import { register } from 'node:module';
import { ACTIVE_BUG } from './planted-bugs.js';

register('./loader.js', import.meta.url);
const { runDataPathSimulation } = await import('../simulation.js');

/**
 * Runs seeds from `first` on until one finds the bug. Returns that seed and what it has found, or undefined after `runs` seeds.
 * No module of the product may be loaded before this one.
 */
export async function findDataPathBug(name: string, first: number, runs: number, print?: (line: string) => void) {
  Reflect.set(globalThis, ACTIVE_BUG, name);
  for (let seed = first; seed < first + runs; seed++) {
    const { violation } = await runDataPathSimulation(seed, print);
    if (violation !== undefined) return { seed, violation };
  }
  return undefined;
}
