export { Comparison, isDuration, type RoundResults, resultsTable, resultsToJson } from './comparison.js';
export { formatFigure, formatRounds, median } from './figures.js';
export { renderLineChart } from './line-chart.js';
export { markdownTable } from './markdown.js';
