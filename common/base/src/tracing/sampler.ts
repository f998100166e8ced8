import type { TraceParent } from './trace-parent.js';

/** The samplers of OpenTelemetry, with the names of OTEL_TRACES_SAMPLER. */
export type TraceSamplerName = `${'' | 'parentbased_'}${'always_on' | 'always_off' | 'traceidratio'}`;

const TWO_32 = 2 ** 32;

/** Decides which traces are kept. */
export class TraceSampler {
  private readonly followsParent: boolean;
  private readonly share: number;

  /** @param share the fraction of the traces that the samplers with `traceidratio` keep, from 0 to 1 */
  constructor(name: TraceSamplerName, share: number) {
    this.followsParent = name.startsWith('parentbased_');
    this.share = name.endsWith('always_on') ? 1 : name.endsWith('always_off') ? 0 : share;
  }

  /**
   * Whether to keep a new trace. All processes with the same share decide in the same way, because this depends only on
   * the id of the trace.
   * @param lastWord the last 32 bits of the id
   */
  chooses(lastWord: number): boolean {
    return lastWord < this.share * TWO_32;
  }

  /** Whether to keep the spans for a caller that has its own trace. */
  follows({ traceId, sampled }: TraceParent): boolean {
    return this.followsParent ? sampled : this.chooses(Number.parseInt(traceId.slice(-8), 16));
  }
}
