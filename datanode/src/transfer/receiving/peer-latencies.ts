import { type Config, datanodeOptions as options } from '@rfs/base/config';
import type { DatanodeIDProto, SlowPeerReportProto } from '@rfs/protocol/messages';

export type SlowPeerLimits = Readonly<ReturnType<typeof slowPeerLimits>>;

/** With dfs.datanode.peer.stats.enabled=false, peers are never compared. */
export function slowPeerLimits(config: Config) {
  return {
    minPeers: config.get(options.findsSlowPeers) ? config.get(options.slowPeerMinimumPeers) : Number.POSITIVE_INFINITY,
    minPackets: config.get(options.slowPeerMinimumPackets),
    minMs: config.get(options.slowPeerMinimumMs),
  };
}

/** How long a datanode waited for the next datanode to accept its packets. */
export interface DownstreamPacketLatency {
  packets: number;
  waitedMs: number;
}

/** A peer that was sent nothing for this long is forgotten. */
const RECENT_MS = 30 * 60_000;
/** Scales the median absolute deviation to a standard deviation (OutlierDetector.MAD_MULTIPLIER). */
const MAD_MULTIPLIER = 1.4826;
/** A slow peer's latency exceeds this multiple of the median, and is this many deviations above the median. */
const MULTIPLIER = 3;

/** The name of a datanode in a report of slow peers: the address of its HTTP port. */
export function slowPeerReportName({ ipAddr, infoSecurePort, infoPort }: DatanodeIDProto): string {
  return `${ipAddr}:${infoSecurePort || infoPort}`;
}

/** Measures the other datanodes, to find those that are slower than the rest (DataNodePeerMetrics, OutlierDetector). */
export class PeerLatencies {
  private readonly limits: SlowPeerLimits;
  private readonly peers = new Map<string, DownstreamPacketLatency & { atMs: number }>();

  constructor(limits: SlowPeerLimits) {
    this.limits = limits;
  }

  /**
   * Adds what was measured while one block was sent to the peer with this {@link slowPeerReportName}. The weight of older blocks
   * decays.
   */
  record(name: string, { packets, waitedMs }: DownstreamPacketLatency, nowMs: number): void {
    const before = this.peers.get(name) ?? { packets: 0, waitedMs: 0 };
    const fraction = before.packets > 2 * this.limits.minPackets ? 1 / 2 : 1;
    this.peers.set(name, {
      packets: before.packets * fraction + packets,
      waitedMs: before.waitedMs * fraction + waitedMs,
      atMs: nowMs,
    });
  }

  /** The peers that are much slower than the others. */
  slow(nowMs: number): SlowPeerReportProto[] {
    const averages: [string, number][] = [];
    for (const [name, { packets, waitedMs, atMs }] of this.peers) {
      if (nowMs - atMs > RECENT_MS) this.peers.delete(name);
      else if (packets >= this.limits.minPackets) averages.push([name, waitedMs / packets]);
    }
    if (averages.length < this.limits.minPeers) return [];
    const median = medianOf(averages.map(([, ms]) => ms));
    const mad = MAD_MULTIPLIER * medianOf(averages.map(([, ms]) => Math.abs(ms - median)));
    const upperLimitLatency = Math.max(this.limits.minMs, MULTIPLIER * median, median + MULTIPLIER * mad);
    return averages
      .filter(([, ms]) => ms > upperLimitLatency)
      .map(([dataNodeId, aggregateLatency]) => ({ dataNodeId, aggregateLatency, median, mad, upperLimitLatency }));
  }
}

/**
 * The median, using the lower of two middle values. HDFS uses their mean, and so cannot detect the slow one of two
 * peers, which is all that a datanode has in a cluster of three.
 */
function medianOf(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[(values.length - 1) >> 1] ?? 0;
}
