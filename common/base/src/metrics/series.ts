/** The first cells of a histogram. One for each bucket follows. */
const [COUNT, SUM, BUCKETS] = [0, 1, 2];

/** The shared memory from which another thread creates its own series of a histogram. */
export interface SharedHistogramMemory {
  readonly bounds: Float64Array;
  readonly cells: Float64Array;
}

/** The histogram for one value of a label. An observation costs a search in the bounds and three additions. */
export class HistogramSeries {
  private readonly bounds: Float64Array;
  private readonly cells: Float64Array;
  /** The cells of other threads. */
  private readonly shards: Float64Array[] = [];

  constructor(bounds: Float64Array, cells: Float64Array = new Float64Array(BUCKETS + bounds.length)) {
    this.bounds = bounds;
    this.cells = cells;
  }

  /** The number of observations. */
  get count(): number {
    return this.total(COUNT);
  }

  /** The sum of all observed values. */
  get sum(): number {
    return this.total(SUM);
  }

  observe(value: number): void {
    const { bounds, cells } = this;
    cells[COUNT]!++;
    cells[SUM]! += value;
    for (let i = 0; i < bounds.length; i++) {
      if (value > (bounds[i] as number)) continue;
      cells[BUCKETS + i]!++;
      return;
    }
  }

  /**
   * Allocates shared memory for the observations of one more thread. They are included in this histogram immediately.
   */
  newShard(): SharedHistogramMemory {
    const cells = new Float64Array(new SharedArrayBuffer(this.cells.byteLength));
    this.shards.push(cells);
    return { bounds: this.bounds, cells };
  }

  private total(cell: number): number {
    return this.shards.reduce((sum, cells) => sum + cells[cell]!, this.cells[cell]!);
  }

  /** Adds the text lines of this series. Each line begins with `name` and has `label`, unless that is empty. */
  write(lines: string[], name: string, label: string): void {
    const [first, only] = label === '' ? ['', ''] : [`${label},`, `{${label}}`];
    let below = 0;
    for (let i = 0; i < this.bounds.length; i++) {
      below += this.total(BUCKETS + i);
      lines.push(`${name}_bucket{${first}le="${this.bounds[i] as number}"} ${below}`);
    }
    lines.push(`${name}_bucket{${first}le="+Inf"} ${this.count}`);
    lines.push(`${name}_sum${only} ${this.sum}`, `${name}_count${only} ${this.count}`);
  }
}

/** The counter for one value of a label. Callers add to `count` directly. */
export class CounterSeries {
  count = 0;

  write(lines: string[], name: string, label: string): void {
    lines.push(`${name}{${label}} ${this.count}`);
  }
}

/**
 * A metric with one label, or with none: then the label is empty and its only value is empty too. Callers get a series
 * once and then update it without a lookup.
 *
 * PERF: prom-client creates and hashes an object of labels for every observation, even with prepared labels. That takes
 * about a microsecond, which is a fifth of the cost of a namenode call.
 */
export class MetricFamily<Series extends HistogramSeries | CounterSeries> {
  readonly name: string;
  private readonly help: string;
  private readonly type: 'counter' | 'histogram';
  private readonly label: string;
  private readonly make: () => Series;
  private readonly series = new Map<string, Series>();

  constructor(name: string, help: string, type: 'counter' | 'histogram', label: string, make: () => Series) {
    this.name = name;
    this.help = help;
    this.type = type;
    this.label = label;
    this.make = make;
  }

  /** The series for a value of the label. It is the same object each time. */
  of(value: string): Series {
    let series = this.series.get(value);
    if (series === undefined) {
      series = this.make();
      this.series.set(value, series);
    }
    return series;
  }

  /**
   * The family in Prometheus's text format, with a line feed at the end. Label values are escaped as the format
   * requires.
   */
  text(): string {
    const lines = [`# HELP ${this.name} ${this.help}`, `# TYPE ${this.name} ${this.type}`];
    for (const [value, series] of this.series) {
      const escaped = value.replace(/[\\"\n]/g, (char) => (char === '\n' ? '\\n' : `\\${char}`));
      series.write(lines, this.name, this.label === '' ? '' : `${this.label}="${escaped}"`);
    }
    return `${lines.join('\n')}\n`;
  }
}
