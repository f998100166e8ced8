import { register } from 'node:module';
import { type BugSearchResult, type BugSearchTarget, searchForBug } from '../../bug-search.js';
import { dataPathCommandOf } from '../../commands.js';
import { ACTIVE_BUG, DATA_PATH_BUGS } from './planted-bugs.js';

register('./loader.js', import.meta.url);
const { drawPlan } = await import('../plan.js');
const { runDataPathSimulation } = await import('../simulation.js');

/**
 * {@link searchForBug} with ordinary seeds of the data path. No module with a planted bug may be loaded before this one.
 * @param print gets the logs of the runs with the bug
 */
export function findDataPathBug(
  name: string,
  first: number,
  runs: number,
  print?: (line: string) => void,
): Promise<BugSearchResult> {
  const { needs = () => true } = DATA_PATH_BUGS[name]!;
  const target: BugSearchTarget = {
    fits: (seed) => needs(drawPlan(seed)),
    run: async (seed, isPlanted) => {
      Reflect.set(globalThis, ACTIVE_BUG, isPlanted ? name : undefined);
      return (await runDataPathSimulation(seed, isPlanted ? print : undefined)).violation;
    },
    commandOf: dataPathCommandOf,
  };
  return searchForBug(target, first, runs);
}
