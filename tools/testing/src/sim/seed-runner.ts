import { systemRandom } from '@rfs/base/system';

/** New seeds begin above those of the tests. */
const [LOWEST_NEW_SEED, NEW_SEEDS] = [1_000_000, 2_000_000_000];

/** The seeds that a command line selects. */
export interface SeedSelection {
  readonly first: number;
  readonly runs: number;
  /** If set, it replaces `runs`: seeds are begun for this long, until one fails. */
  readonly durationMs: number | undefined;
}

/** A simulation, and where its results go. */
export interface SeedRunnerDeps {
  /** Runs a seed, and returns the message of its violation, if it has one. */
  run(seed: number): string | undefined | Promise<string | undefined>;
  commandOf(seed: number): string;
  print(line: string): void;
  monotonicMs(): number;
}

/** Parses `--seed`, `--runs` and `--minutes`. With `--minutes`, the default seed is random. Throws for a bad number. */
export function selectSeeds({
  seed,
  runs,
  minutes,
}: Partial<Record<'seed' | 'runs' | 'minutes', string>>): SeedSelection {
  if (minutes !== undefined && !(Number(minutes) > 0)) throw new Error(`--minutes ${minutes} is not a positive number`);
  return {
    first: Number(seed ?? (minutes === undefined ? 1 : LOWEST_NEW_SEED + systemRandom().below(NEW_SEEDS))),
    runs: Number(runs ?? 1),
    durationMs: minutes === undefined ? undefined : Number(minutes) * 60_000,
  };
}

/**
 * Runs the seeds, and prints their count and the command that repeats each failure, also before it rethrows an error.
 * @returns true if all have passed
 */
export async function runSeeds({ first, runs, durationMs }: SeedSelection, deps: SeedRunnerDeps): Promise<boolean> {
  const beganMs = deps.monotonicMs();
  let [passed, failed] = [0, 0];
  const hasMore = (done: number): boolean =>
    durationMs === undefined ? done < runs : done === 0 || (failed === 0 && deps.monotonicMs() - beganMs < durationMs);
  for (let seed = first; hasMore(seed - first); seed++) {
    try {
      const violation = await deps.run(seed);
      if (violation === undefined) passed++;
      else {
        failed++;
        deps.print(`  ${violation}\n  again: ${deps.commandOf(seed)}`);
      }
    } catch (error) {
      deps.print(`seed ${seed} has crashed\n  again: ${deps.commandOf(seed)}`);
      throw error;
    }
  }
  deps.print(`${passed} passed, ${failed} failed`);
  return failed === 0;
}
