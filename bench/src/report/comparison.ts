import { formatRounds, median } from './figures.js';
import { markdownTable } from './markdown.js';

/** True if a title ends with a unit of time, so that a lower figure is better. */
export const isDuration = (title: string): boolean => / [mµ]?s$/.test(title);
const isRate = (title: string): boolean => /(\/s| per second)$/.test(title);
const hasDirection = (title: string): boolean => isDuration(title) || isRate(title);

/**
 * How many times as fast as the baseline a figure is, so that higher is always better.
 * @param title ends with the unit. The result is a dash unless that is a duration or a rate, and both figures are positive and finite
 */
function formatSpeedup(title: string, baseline: number, figure: number): string {
  const speedup = isDuration(title) ? baseline / figure : figure / baseline;
  return hasDirection(title) && speedup > 0 && Number.isFinite(speedup) ? speedup.toFixed(2) : '-';
}

/** A table with the rounds of several systems, and the speedup of each over the first. */
export class Comparison {
  private readonly title: string;
  private readonly systems: readonly string[];
  private readonly rows = new Map<string, { rounds: number[][]; notes: Record<string, string> }>();

  /** @param title may end with the unit of all rows. Otherwise each row's title ends with its own */
  constructor(title: string, systems: readonly string[]) {
    this.title = title;
    this.systems = systems;
  }

  /**
   * Adds the figures of one or more rounds. Rows appear in the order of their first call.
   * @param notes cells of additional columns, by their headings
   */
  record(row: string, system: string, figures: readonly number[], notes: Record<string, string> = {}): void {
    const cells = this.rows.get(row) ?? { rounds: this.systems.map((): number[] => []), notes: {} };
    cells.rounds[this.systems.indexOf(system)]!.push(...figures);
    Object.assign(cells.notes, notes);
    this.rows.set(row, cells);
  }

  toMarkdown(): string {
    const { title, systems } = this;
    const speedupHeadings = systems.slice(1).map((name, at) => (at === 0 ? 'speedup' : `speedup of ${name}`));
    const noteHeadings = [...new Set([...this.rows.values()].flatMap(({ notes }) => Object.keys(notes)))];
    const rows = [...this.rows].map(([row, { rounds, notes }]) => {
      const [baseline, ...others] = rounds.map(median);
      const speedups = others.map((figure) => formatSpeedup(hasDirection(title) ? title : row, baseline!, figure));
      return [row, ...rounds.map(formatRounds), ...speedups, ...noteHeadings.map((heading) => notes[heading] ?? '-')];
    });
    return markdownTable([[title, ...systems, ...speedupHeadings, ...noteHeadings], ...rows]);
  }
}

/** The figures of all rounds, for each row of a table. */
export type RoundResults = ReadonlyMap<string, readonly number[]>;
/** For each system and row, one figure or those of all rounds. */
type Results = ReadonlyMap<string, ReadonlyMap<string, number | readonly number[]>>;

/** The {@link Comparison} of complete results. */
export function resultsTable(title: string, results: Results): string {
  const comparison = new Comparison(title, [...results.keys()]);
  for (const [system, rows] of results) {
    for (const [row, figures] of rows) comparison.record(row, system, [figures].flat());
  }
  return comparison.toMarkdown();
}

/** What `--json` prints: the figures of each peer. */
export function resultsToJson(results: Results): string {
  return `${JSON.stringify([...results].map(([peer, measures]) => ({ peer, measures: Object.fromEntries(measures) })))}\n`;
}
