export { renderSvgChart } from './chart.js';
export { hottestFunctions } from './profile.js';

/** One line per figure: the rate of each peer, and the ratio of the second to the first. */
export function ratioTable(title: string, results: ReadonlyMap<string, ReadonlyMap<string, number>>): string {
  const peers = [...results.keys()];
  const figures = [...new Set(peers.flatMap((peer) => [...(results.get(peer)?.keys() ?? [])]))];
  const rows = figures.map((figure) => {
    const values = peers.map((peer) => results.get(peer)?.get(figure));
    return [figure, ...values.map((value = 0) => Math.round(value).toLocaleString('en')), ratio(values)];
  });
  return markdownTable([[title, ...peers, peers.toReversed().join(' / ')], ...rows]);
}

/** What `--json` prints: the figures of each peer. */
export function resultsToJson(results: ReadonlyMap<string, ReadonlyMap<string, unknown>>): string {
  return `${JSON.stringify([...results].map(([peer, measures]) => ({ peer, measures: Object.fromEntries(measures) })))}\n`;
}

/** A Markdown table and an empty line. The first row is the header. Columns are aligned: the first to the left, the others to the right. */
export function markdownTable(rows: readonly (readonly string[])[]): string {
  const [header = [], ...body] = rows;
  const widths = header.map((_, column) => Math.max(3, ...rows.map((row) => (row[column] ?? '').length)));
  const line = (row: readonly string[]): string =>
    `| ${widths.map((width, column) => (row[column] ?? '')[column === 0 ? 'padEnd' : 'padStart'](width)).join(' | ')} |\n`;
  const rule = widths.map((width, column) => (column === 0 ? '-' : ':').padStart(width, '-'));
  return `${[header, rule, ...body].map(line).join('')}\n`;
}

/** The second value divided by the first. */
function ratio([first, second]: readonly (number | undefined)[]): string {
  return first === undefined || second === undefined ? '-' : (second / first).toFixed(2);
}

/** The middle one of at least one value; of an even number of them, the upper one. */
export function median(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[values.length >> 1] as number;
}

/** The median of at least one figure, and their range in parentheses. */
export function formatMedianWithRange(figures: readonly number[]): string {
  const text = (figure: number): string => (figure < 10 ? figure.toFixed(1) : Math.round(figure).toLocaleString('en'));
  return `${text(median(figures))} (${text(Math.min(...figures))}-${text(Math.max(...figures))})`;
}

/** The figures of all rounds, for each row of a table. */
export type RoundResults = ReadonlyMap<string, readonly number[]>;

/** Like {@link ratioTable}, with the median and the range of each peer's rounds. */
export function roundsTable(title: string, results: ReadonlyMap<string, RoundResults>): string {
  const peers = [...results.values()];
  const rows = [...(peers[0]?.keys() ?? [])].map((row) => {
    const figures = peers.map((rounds) => rounds.get(row)!);
    return [row, ...figures.map(formatMedianWithRange), ratio(figures.map(median))];
  });
  const names = [...results.keys()];
  return markdownTable([[`${title}: median (range)`, ...names, names.toReversed().join(' / ')], ...rows]);
}
