import { AsyncLocalStorage } from 'node:async_hooks';
import type { Clock, Random } from '../env/index.js';
import { uint32ToHex } from './hex.js';
import type { TraceSampler } from './sampler.js';
import { Span, SpanKind, type SpanTracer } from './span.js';
import type { TraceParent } from './trace-parent.js';

/** Receives the finished spans. */
export interface SpanReceiver {
  add(span: Span): void;
  close(): Promise<void>;
}

const NO_FACTS = {};

/** Makes the spans of this process. It exists only when traces are switched on. */
export class Tracer implements SpanTracer {
  readonly random: Random;
  private readonly clock: Clock;
  private readonly sampler: TraceSampler;
  private readonly receiver: SpanReceiver;
  private readonly current = new AsyncLocalStorage<Span>();

  constructor(clock: Clock, random: Random, sampler: TraceSampler, receiver: SpanReceiver) {
    this.clock = clock;
    this.random = random;
    this.sampler = sampler;
    this.receiver = receiver;
  }

  monotonicMs(): number {
    return this.clock.monotonicMs();
  }

  run<T>(span: Span, action: () => T): T {
    return this.current.run(span, action);
  }

  keep(span: Span): void {
    this.receiver.add(span);
  }

  /** Begins a new trace. If the sampler does not choose it, its spans only tell other processes about that. */
  start(name: string, kind: SpanKind = SpanKind.INTERNAL): Span {
    const lastWord = this.random.uint32();
    return new Span(this, { traceId: this.idWith(lastWord), sampled: this.sampler.chooses(lastWord) }, name, kind);
  }

  /**
   * Begins the span for a request from another process. Returns undefined when the request is not traced.
   * @param parent the caller's span; without it, the request begins a new trace
   * @param startMs when the request arrived, in monotonic ms
   */
  serve(name: string, parent: TraceParent | undefined, startMs?: number): Span | undefined {
    if (parent !== undefined) {
      if (!this.sampler.follows(parent)) return undefined;
      return new Span(this, { ...parent, sampled: true }, name, SpanKind.SERVER, startMs);
    }
    // PERF: most calls end here when only a share of them is traced.
    const lastWord = this.random.uint32();
    if (!this.sampler.chooses(lastWord)) return undefined;
    return new Span(this, { traceId: this.idWith(lastWord), sampled: true }, name, SpanKind.SERVER, startMs);
  }

  /** The span whose `run` has started the code that is running now, also after it has waited for promises. */
  get active(): Span | undefined {
    return this.current.getStore();
  }

  /** The facts for log lines that are written now. */
  get logFacts(): Readonly<Record<string, string>> {
    const span = this.current.getStore();
    return span?.sampled === true ? { trace_id: span.traceId } : NO_FACTS;
  }

  /** Sends the last spans. It waits for the collector only for a moment. */
  close(): Promise<void> {
    return this.receiver.close();
  }

  /** A new id for a trace, which is not 0. */
  private idWith(lastWord: number): string {
    const { random } = this;
    return (
      uint32ToHex(random.uint32() || 1) +
      uint32ToHex(random.uint32()) +
      uint32ToHex(random.uint32()) +
      uint32ToHex(lastWord)
    );
  }
}
