import type { Random } from '../env/index.js';
import { uint32ToHex } from './hex.js';
import { formatTraceParent, type TraceParent } from './trace-parent.js';

/** The numbers of SpanKind in OpenTelemetry's API. */
export const SpanKind = {
  INTERNAL: 0,
  /** Work for a request that came over the network. */
  SERVER: 1,
  /** A request to another process, with the time until its response. */
  CLIENT: 2,
} as const;
export type SpanKind = (typeof SpanKind)[keyof typeof SpanKind];

/** What spans need from their tracer. */
export interface SpanTracer {
  readonly random: Random;
  monotonicMs(): number;
  /** Runs `action` with this span as the active one. */
  run<T>(span: Span, action: () => T): T;
  /** Takes a finished span, which does not change any more. */
  keep(span: Span): void;
}

/** A unit of work in a traced call: what was done, when, and for which parent span. */
export class Span implements TraceParent {
  readonly traceId: string;
  readonly spanId: string;
  readonly sampled: boolean;
  /** The id of the span for which this one works; undefined for the first span of a trace. */
  readonly parentId: string | undefined;
  readonly name: string;
  readonly kind: SpanKind;
  /** Start and end in monotonic ms. */
  readonly startMs: number;
  endMs: number | undefined;
  /** Why the work failed. */
  error: string | undefined;
  readonly attributes: Record<string, string | number> = {};
  private readonly tracer: SpanTracer;

  /** @param parent the other span, or only the id of a new trace */
  constructor(
    tracer: SpanTracer,
    parent: Pick<TraceParent, 'traceId' | 'sampled'> & Partial<TraceParent>,
    name: string,
    kind: SpanKind,
    startMs = tracer.monotonicMs(),
  ) {
    this.tracer = tracer;
    this.traceId = parent.traceId;
    this.sampled = parent.sampled;
    this.parentId = parent.spanId;
    // An id must not be 0.
    this.spanId = uint32ToHex(tracer.random.uint32() || 1) + uint32ToHex(tracer.random.uint32());
    this.name = name;
    this.kind = kind;
    this.startMs = startMs;
  }

  /** The `traceparent` value that propagates this span to another process, whose spans become its children. */
  get traceParent(): string {
    return formatTraceParent(this);
  }

  /** `traceParent` as the `spanContext` field of Hadoop's headers. */
  get spanContext(): Uint8Array {
    return Buffer.from(this.traceParent, 'latin1');
  }

  /** Runs `action`. Everything that it does and starts belongs to this span (see `Tracer.active`). */
  run<T>(action: () => T): T {
    return this.tracer.run(this, action);
  }

  /** Runs `action` like `run`, and ends the span with it. If it rejects, the span has its error. */
  async cover<T>(action: () => Promise<T>): Promise<T> {
    try {
      const result = await this.run(action);
      this.end();
      return result;
    } catch (error) {
      this.end(String(error));
      throw error;
    }
  }

  /** Begins a child span. */
  child(name: string, kind: SpanKind = SpanKind.INTERNAL, startMs?: number): Span {
    return new Span(this.tracer, this, name, kind, startMs);
  }

  set(name: string, value: string | number): this {
    this.attributes[name] = value;
    return this;
  }

  /** Ends the span. Only the first call counts. With `error`, the work has failed. */
  end(error?: string, endMs = this.tracer.monotonicMs()): void {
    if (this.endMs !== undefined) return;
    this.endMs = endMs;
    this.error = error;
    if (this.sampled) this.tracer.keep(this);
  }
}
