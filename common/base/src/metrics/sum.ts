/** The comments of one metric, and its values by their name with labels. */
interface Family {
  readonly comments: Map<string, string>;
  readonly values: Map<string, number>;
}

function familiesOf(texts: readonly string[]): Family[] {
  const families = new Map<string, Family>();
  let family: Family | undefined;
  for (const line of texts.flatMap((text) => text.split('\n'))) {
    if (line.startsWith('#')) {
      const [, kind = '', name = ''] = line.split(' ', 3);
      family = families.get(name) ?? { comments: new Map(), values: new Map() };
      families.set(name, family);
      family.comments.set(kind, line);
    } else if (line !== '') {
      const at = line.lastIndexOf(' ');
      const series = line.slice(0, at);
      family?.values.set(
        series,
        (family.values.get(series) ?? 0) + Number(line.slice(at + 1).replace('Inf', 'Infinity')),
      );
    }
  }
  return [...families.values()];
}

function formatFamily({ comments, values }: Family): string {
  const samples = [...values].map(([series, value]) => `${series} ${String(value).replace('Infinity', 'Inf')}`);
  return `${[...comments.values(), ...samples].join('\n')}\n`;
}

/** Adds up the equal series of several documents in Prometheus's format. */
export function sumPrometheusMetrics(texts: readonly string[]): string {
  return familiesOf(texts).map(formatFamily).join('\n');
}

/** Like `sumPrometheusMetrics`, without gauges. This is what still counts from threads that have exited. */
export function sumMetricsWithoutGauges(texts: readonly string[]): string {
  const totals = familiesOf(texts).filter(({ comments }) => !comments.get('TYPE')?.endsWith(' gauge'));
  return totals.map(formatFamily).join('\n');
}
