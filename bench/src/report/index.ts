import type { Measure } from '../load/index.js';

export { chart } from './chart.js';
export { hottestFunctions } from './profile.js';

/** A measurement with the CPU time that the server needed. */
export interface ServerMeasure extends Measure {
  /** CPU time of the server per call, in microseconds. */
  readonly cpuUs: number;
  /** The same for all other members of its group together. */
  readonly othersUs?: number;
}

/** One line per operation: the rate and latencies of each peer, and the ratio of the second to the first. */
export function metadataTable(results: ReadonlyMap<string, ReadonlyMap<string, ServerMeasure>>): string {
  const peers = [...results.keys()];
  const operations = [...new Set(peers.flatMap((peer) => [...(results.get(peer)?.keys() ?? [])]))];
  const isGroup = [...results.values()].some((all) => [...all.values()].some(({ othersUs }) => othersUs !== undefined));
  const costs = isGroup ? ['cpu us', 'others us'] : ['cpu us'];
  const header = [
    'operation',
    ...peers.flatMap((peer) => [`${peer} ops/s`, 'p50 ms', 'p99 ms', ...costs]),
    peers.toReversed().join(' / '),
    'by cpu',
  ];
  const rows = operations.map((operation) => {
    const cells = peers.flatMap((peer) => {
      const measure = results.get(peer)?.get(operation);
      if (measure === undefined) return ['-', '-', '-', ...costs.map(() => '-')];
      const { perSecond, p50Ms, p99Ms, cpuUs, othersUs } = measure;
      const rate = Math.round(perSecond).toLocaleString('en');
      const spent = isGroup ? [cpuUs, othersUs ?? 0] : [cpuUs];
      return [rate, p50Ms.toFixed(2), p99Ms.toFixed(2), ...spent.map((us) => us.toFixed(1))];
    });
    const measures = peers.map((peer) => results.get(peer)?.get(operation));
    const rate = ratio(measures.map((measure) => measure?.perSecond));
    return [operation, ...cells, rate, ratio(measures.map((measure) => measure && 1 / costUs(measure)))];
  });
  return table([header, ...rows]);
}

/** One line per figure: the rate of each peer, and the ratio of the second to the first. */
export function ratioTable(title: string, results: ReadonlyMap<string, ReadonlyMap<string, number>>): string {
  const peers = [...results.keys()];
  const figures = [...new Set(peers.flatMap((peer) => [...(results.get(peer)?.keys() ?? [])]))];
  const rows = figures.map((figure) => {
    const values = peers.map((peer) => results.get(peer)?.get(figure));
    return [figure, ...values.map((value = 0) => Math.round(value).toLocaleString('en')), ratio(values)];
  });
  return table([[title, ...peers, peers.toReversed().join(' / ')], ...rows]);
}

/** What `--json` prints: the figures of each peer. */
export function jsonOf(results: ReadonlyMap<string, ReadonlyMap<string, unknown>>): string {
  return `${JSON.stringify([...results].map(([peer, measures]) => ({ peer, measures: Object.fromEntries(measures) })))}\n`;
}

/** A Markdown table and an empty line. The first row is the header. Columns are aligned: the first to the left, the others to the right. */
export function table(rows: readonly (readonly string[])[]): string {
  const [header = [], ...body] = rows;
  const widths = header.map((_, column) => Math.max(3, ...rows.map((row) => (row[column] ?? '').length)));
  const line = (row: readonly string[]): string =>
    `| ${widths.map((width, column) => (row[column] ?? '')[column === 0 ? 'padEnd' : 'padStart'](width)).join(' | ')} |\n`;
  const rule = widths.map((width, column) => (column === 0 ? '-' : ':').padStart(width, '-'));
  return `${[header, rule, ...body].map(line).join('')}\n`;
}

function costUs({ cpuUs, othersUs = 0 }: ServerMeasure): number {
  return cpuUs + othersUs;
}

/** The second value divided by the first. */
function ratio([first, second]: readonly (number | undefined)[]): string {
  return first === undefined || second === undefined ? '-' : (second / first).toFixed(2);
}

/** The middle one of at least one value; of an even number of them, the upper one. */
export function median(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[values.length >> 1] as number;
}
