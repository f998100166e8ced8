import { formatFigure, markdownTable } from '../report/index.js';
import { type FunctionCost, SUBSYSTEMS, totalUs } from './subsystems.js';

/** The grouped profile of one thread. */
export interface ProfileColumn {
  readonly heading: string;
  readonly costs: readonly FunctionCost[];
  /** Each figure is the time in µs divided by this, such as the number of operations. */
  readonly divisor: number;
}

/** A Markdown table with a row for each subsystem. Below each are its `functions` most expensive functions in the first column. */
export function subsystemTable(title: string, columns: readonly ProfileColumn[], functions: number): string {
  const row = (text: string, includes: (cost: FunctionCost) => boolean): string[] => [
    text,
    ...columns.map(({ costs, divisor }) => formatFigure(totalUs(costs.filter(includes)) / divisor)),
  ];
  const rows = SUBSYSTEMS.flatMap((subsystem) => {
    const isInside = (cost: FunctionCost): boolean => cost.subsystem === subsystem;
    const largest = columns[0]!.costs.filter(isInside).slice(0, functions);
    return [
      row(subsystem, isInside),
      ...largest.map(({ name }) => row(`... ${name}`, (cost) => isInside(cost) && cost.name === name)),
    ];
  });
  return markdownTable([[title, ...columns.map(({ heading }) => heading)], ...rows, row('total', () => true)]);
}
