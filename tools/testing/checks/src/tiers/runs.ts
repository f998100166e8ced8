/** The tiers after `npm test`. `all` includes the runs of the other two. */
export const TEST_TIERS = ['ci', 'release', 'all'] as const;
export type TestTier = (typeof TEST_TIERS)[number];

/** A line of clients/runs.txt. */
export interface TierRun {
  /** The line without its tier and without `alone`. */
  readonly name: string;
  readonly part: string;
  readonly tier: TestTier;
  /** No other run may run at the same time. */
  readonly isAlone: boolean;
  /** The words of a shell command for the project's directory, beginning with its variables. */
  readonly command: readonly string[];
}

const LINE = new RegExp(`^(${TEST_TIERS.join('|')}) +(alone +)?(((?:\\w+=\\S+ +)*)([\\w/]+)( .+)?)$`);

/**
 * Parses runs.txt. Each slow test file that it does not name becomes a run of the part `slow`, so that none can be
 * forgotten. Throws for a malformed line.
 */
export function parseTierRuns(text: string, testFiles: readonly string[]): TierRun[] {
  const runs: TierRun[] = [];
  let part = '';
  for (const line of text.split('\n').map((each) => each.trim())) {
    if (/^\[.+\]$/.test(line)) part = line.slice(1, -1);
    else if (line !== '' && !line.startsWith('#')) runs.push(parseRun(line, part));
  }
  const named = new Set(runs.flatMap(({ command }) => command));
  const others = testFiles.filter((path) => path.endsWith('.slow.test.ts') && !named.has(path));
  return [...runs, ...others.map((path) => parseRun(`all test_files ${path}`, 'slow'))];
}

function parseRun(line: string, part: string): TierRun {
  const [, tier, alone, name, variables, script, args = ''] = LINE.exec(line) ?? [];
  if (name === undefined) throw new Error(`runs.txt has a malformed line: ${line}`);
  const program = script === 'npm' ? script : `bash tools/testing/clients/${script}.sh`;
  const command = `${variables}${program}${args}`.split(/ +/);
  return { name, part, tier: tier as TestTier, isAlone: alone !== undefined, command };
}

/**
 * The runs of a tier that match any filter, or all of them without filters. A filter is the name of a part, or else a
 * text in the names of runs. Throws for a filter that matches nothing.
 */
export function selectTierRuns(runs: readonly TierRun[], tier: TestTier, filters: readonly string[]): TierRun[] {
  const inTier = runs.filter((run) => tier === 'all' || run.tier === tier);
  const parts = new Set(runs.map(({ part }) => part));
  const matches = (run: TierRun, filter: string) =>
    parts.has(filter) ? run.part === filter : run.name.includes(filter);
  const unknown = filters.find((filter) => !inTier.some((run) => matches(run, filter)));
  if (unknown !== undefined)
    throw new Error(`No run of the tier "${tier}" matches "${unknown}". --list shows the runs`);
  return inTier.filter((run) => filters.length === 0 || filters.some((filter) => matches(run, filter)));
}
