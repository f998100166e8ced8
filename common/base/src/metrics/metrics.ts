import { Counter, Gauge, Registry } from 'prom-client';
import { CounterSeries, HistogramSeries, MetricFamily } from './series.js';
import { sumPrometheusMetrics } from './sum.js';

interface InstrumentSpec {
  /** The name in Prometheus: rfs_* with the unit at the end (`_total`, `_seconds`, `_bytes`). */
  readonly name: string;
  readonly help: string;
}

export interface CounterSpec extends InstrumentSpec {
  readonly kind: 'counter';
  readonly labels?: readonly string[];
}

export interface GaugeSpec extends InstrumentSpec {
  readonly kind: 'gauge';
  readonly labels?: readonly string[];
}

/** A histogram without labels. Updating it is cheap enough for every batch of a server. */
export interface HistogramSpec extends InstrumentSpec {
  readonly kind: 'histogram';
  /** Upper bounds in ascending order. */
  readonly buckets: readonly number[];
}

/** The instruments of one component, declared in one table. */
export type MetricTable = Readonly<Record<string, CounterSpec | GaugeSpec | HistogramSpec>>;

type InstrumentOf<S> = S extends CounterSpec ? Counter : S extends GaugeSpec ? Gauge : HistogramSeries;

/** The instruments of a table, by their names in it. */
export type MetricInstruments<T extends MetricTable> = { readonly [K in keyof T]: InstrumentOf<T[K]> };

/** Bounds in seconds, from a tenth of a millisecond up, for the latency of requests and disks. */
export const LATENCY_BUCKETS: readonly number[] = [
  0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 10,
];

/**
 * The metrics of one node. Nothing here is global, so the metrics of several nodes in one process stay separate.
 *
 * PERF: an update with labels takes about a microsecond. Hot paths use `counters` and `histograms`, or count in a field
 * of their own, which `measure` reads when metrics are requested.
 */
export class Metrics {
  private readonly registry = new Registry();
  private readonly families: { readonly name: string; text(): string }[] = [];
  private readonly included: (() => Promise<readonly string[]>)[] = [];

  /** The content type of `text`, for the HTTP header. */
  get contentType(): string {
    return this.registry.contentType;
  }

  /** Creates the instruments of `table`. Each name may be declared only once. */
  declare<const T extends MetricTable>(table: T): MetricInstruments<T> {
    const made: Record<string, Counter | Gauge | HistogramSeries> = {};
    for (const [key, spec] of Object.entries(table)) made[key] = this.make(spec);
    return made as MetricInstruments<T>;
  }

  /** Adds a gauge. Its value comes from `read` each time the metrics are read. */
  measure(name: string, help: string, read: () => number | Promise<number>): void {
    const registers = [this.registry];
    new Gauge({
      name,
      help,
      registers,
      async collect() {
        this.set(await read());
      },
    });
  }

  /** Like `measure`, with one label. `read` returns the gauge's value for each value of the label. */
  measureEach(name: string, help: string, label: string, read: () => Readonly<Record<string, number>>): void {
    new Gauge({
      name,
      help,
      labelNames: [label],
      registers: [this.registry],
      collect() {
        this.reset();
        for (const [key, value] of Object.entries(read())) this.set({ [label]: key }, value);
      },
    });
  }

  /** Adds a gauge that is always 1. The value of its label comes from `read` each time the metrics are read. */
  describe(name: string, help: string, label: string, read: () => string): void {
    this.measureEach(name, help, label, () => ({ [read()]: 1 }));
  }

  /**
   * Adds a counter without labels. Its value comes from `read` each time the metrics are read, and must never decrease.
   */
  measureTotal(name: string, help: string, read: () => number): void {
    const registers = [this.registry];
    new Counter({
      name,
      help,
      registers,
      collect() {
        this.reset();
        this.inc(read());
      },
    });
  }

  /** Like `measureTotal`, with labels. `read` returns the labels and the value of each series. */
  measureTotals<Label extends string>(
    name: string,
    help: string,
    labelNames: readonly Label[],
    read: () => Promise<readonly (readonly [Record<Label, string>, number])[]>,
  ): void {
    new Counter({
      name,
      help,
      labelNames,
      registers: [this.registry],
      async collect() {
        const series = await read();
        this.reset();
        for (const [labels, value] of series) this.inc(labels, value);
      },
    });
  }

  /** A counter with one label that is cheap enough for every call of a server. */
  counters(name: string, help: string, label: string): MetricFamily<CounterSeries> {
    return this.addFamily(new MetricFamily(name, help, 'counter', label, () => new CounterSeries()));
  }

  /**
   * A histogram with one label that is cheap enough for every call of a server.
   * @param buckets upper bounds, ascending
   */
  histograms(name: string, help: string, label: string, buckets: readonly number[]): MetricFamily<HistogramSeries> {
    const bounds = Float64Array.from(buckets);
    return this.addFamily(new MetricFamily(name, help, 'histogram', label, () => new HistogramSeries(bounds)));
  }

  /** Adds the metrics of other threads. `read` returns their `text`, and equal series are added up. */
  include(read: () => Promise<readonly string[]>): void {
    this.included.push(read);
  }

  /** All metrics in Prometheus's text format. */
  async text(): Promise<string> {
    const texts = [await this.registry.metrics(), ...this.families.map((family) => family.text())];
    if (this.included.length === 0) return texts.join('\n');
    return sumPrometheusMetrics([...texts, ...(await Promise.all(this.included.map((read) => read()))).flat()]);
  }

  private addFamily<Series extends HistogramSeries | CounterSeries>(
    family: MetricFamily<Series>,
  ): MetricFamily<Series> {
    const { name } = family;
    if (this.registry.getSingleMetric(name) !== undefined || this.families.some((other) => other.name === name)) {
      throw new Error(`A metric with the name ${name} has already been registered.`);
    }
    this.families.push(family);
    return family;
  }

  private make(spec: CounterSpec | GaugeSpec | HistogramSpec): Counter | Gauge | HistogramSeries {
    if (spec.kind === 'histogram') return this.histograms(spec.name, spec.help, '', spec.buckets).of('');
    const common = {
      name: spec.name,
      help: spec.help,
      labelNames: [...(spec.labels ?? [])],
      registers: [this.registry],
    };
    return spec.kind === 'counter' ? new Counter(common) : new Gauge(common);
  }
}
