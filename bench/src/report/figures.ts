/** The middle one of the values, or the mean of the two middle ones. NaN if there is none. */
export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  return (sorted[(sorted.length - 1) >> 1]! + sorted[sorted.length >> 1]!) / 2;
}

/** A figure with two or three significant digits, or all digits before the point. An infinite one stands for a timeout. */
export function formatFigure(figure: number): string {
  if (figure === Number.POSITIVE_INFINITY) return 'timeout';
  if (figure > 0 && figure < 1) return figure.toPrecision(2);
  return figure < 100 && !Number.isInteger(figure) ? figure.toFixed(1) : Math.round(figure).toLocaleString('en');
}

/** The median of the rounds, with their range in parentheses if there are several. A dash if there is none. */
export function formatRounds(figures: readonly number[]): string {
  if (figures.length === 0) return '-';
  const range = ` (${formatFigure(Math.min(...figures))}-${formatFigure(Math.max(...figures))})`;
  return formatFigure(median(figures)) + (figures.length > 1 ? range : '');
}
