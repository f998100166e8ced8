import type { SimReport } from '../options.js';

type Violation = SimReport['violation'];

/** So that a search ends even if no world has what a bug needs. */
const MAX_DRAWN = 5_000_000;

/** A planted bug, and how seeds are run with it. */
export interface BugSearchTarget {
  /** False if the world of the seed lacks what the bug needs. */
  fits(seed: number): boolean;
  run(seed: number, isPlanted: boolean): Violation | Promise<Violation>;
  /** The command that runs the seed without the bug. */
  commandOf(seed: number): string;
}

export interface BugSearchResult {
  /** True if a seed has found the bug, and no seed has failed without it. */
  readonly isPassed: boolean;
  /** One line with the outcome, and two for each seed that fails without the bug. */
  readonly text: string;
}

/**
 * Draws seeds from `first` on, and runs those that fit, until one finds the bug or `runs` have not. A seed finds the bug
 * only if it passes without it.
 */
export async function searchForBug(target: BugSearchTarget, first: number, runs: number): Promise<BugSearchResult> {
  const failures: string[] = [];
  let [drawn, run] = [0, 0];
  let found: string | undefined;
  while (found === undefined && run < runs && drawn < MAX_DRAWN) {
    const seed = first + drawn++;
    if (!target.fits(seed)) continue;
    run++;
    const violation = await target.run(seed, true);
    if (violation === undefined) continue;
    const unrelated = await target.run(seed, false);
    if (unrelated === undefined) found = `found by seed ${seed}: ${violation.message.split('\n')[0]}`;
    else
      failures.push(`  seed ${seed} fails without the bug: ${unrelated.message}`, `  again: ${target.commandOf(seed)}`);
  }
  return {
    isPassed: found !== undefined && failures.length === 0,
    text: [`${drawn} seeds drawn, ${run} run; ${found ?? 'not found'}`, ...failures].join('\n'),
  };
}
