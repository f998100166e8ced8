/** What a datanode can send, and at the same time receive. */
export const LINK_BYTES_PER_SECOND = 250 * 2 ** 20;
/** Each copy costs as much as this many more bytes, for seeks and system calls. */
export const COPY_OVERHEAD_BYTES = 2 ** 20;
const TICK_MS = 50;

/** A datanode's connection to its rack. */
export class SimulatedNetworkLink {
  readonly rack: number;
  isUp = false;
  /** The bytes of the completed flows that this datanode has sent. */
  sentBytes = 0;
  /** The number of streams in each direction, as of the last tick. */
  sending = 0;
  receiving = 0;

  constructor(rack: number) {
    this.rack = rack;
  }
}

/** The streams of one repair task. */
export interface RepairNetworkFlow {
  readonly streams: readonly (readonly [from: SimulatedNetworkLink, to: SimulatedNetworkLink])[];
  readonly bytes: number;
  /** True if the streams divide the bytes, as in a pull. Otherwise each carries all bytes, at the pace of the slowest. */
  readonly isDivided: boolean;
  readonly signal: AbortSignal;
  readonly done: (succeeded: boolean) => void;
}

/** Models the duration of copies. The streams of a link share it equally. The links between racks have no limit. */
export class NetworkModel {
  /** The bytes of completed flows that have left their rack. */
  crossRackBytes = 0;
  private readonly remainingBytes = new Map<RepairNetworkFlow, number>();
  private isTicking = false;

  /** The flow fails if it is cancelled, or if one of its datanodes is down. */
  start(flow: RepairNetworkFlow): void {
    this.remainingBytes.set(flow, flow.bytes + COPY_OVERHEAD_BYTES);
    if (!this.isTicking) this.scheduleTick();
  }

  /** A flow makes progress only from the tick after its start. */
  private scheduleTick(): void {
    const flows = [...this.remainingBytes.keys()];
    const startMs = performance.now();
    this.isTicking = flows.length > 0;
    if (this.isTicking) setTimeout(() => this.tick(flows, performance.now() - startMs), TICK_MS);
  }

  private tick(flows: readonly RepairNetworkFlow[], elapsedMs: number): void {
    countStreams(flows);
    for (const flow of flows) {
      const works =
        !flow.signal.aborted && flow.streams.length > 0 && flow.streams.every(([from, to]) => from.isUp && to.isUp);
      const left = this.remainingBytes.get(flow)! - (shareOf(flow) * LINK_BYTES_PER_SECOND * elapsedMs) / 1000;
      if (works && left > 0) this.remainingBytes.set(flow, left);
      else this.finish(flow, works);
    }
    this.scheduleTick();
  }

  private finish(flow: RepairNetworkFlow, succeeded: boolean): void {
    this.remainingBytes.delete(flow);
    const bytes = succeeded ? flow.bytes * weightOf(flow) : 0;
    for (const [from, to] of flow.streams) {
      from.sentBytes += bytes;
      if (from.rack !== to.rack) this.crossRackBytes += bytes;
    }
    flow.done(succeeded);
  }
}

function weightOf({ isDivided, streams }: RepairNetworkFlow): number {
  return isDivided ? 1 / streams.length : 1;
}

function countStreams(flows: readonly RepairNetworkFlow[]): void {
  for (const { streams } of flows) {
    for (const [from, to] of streams) {
      from.sending = 0;
      to.receiving = 0;
    }
  }
  for (const flow of flows) {
    for (const [from, to] of flow.streams) {
      from.sending += weightOf(flow);
      to.receiving += weightOf(flow);
    }
  }
}

/** The speed of a flow, as a fraction of a link's. */
function shareOf(flow: RepairNetworkFlow): number {
  const sources = flow.streams.map(([from]) => weightOf(flow) / from.sending);
  const supply = flow.isDivided ? sources.reduce((sum, share) => sum + share, 0) : Math.min(...sources);
  return Math.min(supply, ...flow.streams.map(([, to]) => 1 / to.receiving));
}
