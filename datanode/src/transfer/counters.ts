import type { HistogramSeries } from '@rfs/base/metrics';
import { Op } from '@rfs/protocol/transfer';

/** Gauges of work in progress. A thread's gauges are reset when the thread is replaced. */
const GAUGES = [
  // Requests that are being served, blocks that are being received, and connections that have sent an allowed request.
  ...(['active', 'writers', 'connections'] as const),
  // The running and queued transfers and pulls, and the weight in copies of such reconstructions.
  ...(['copies', 'reconstructionXmits'] as const),
  // Replicas that are being moved for the balancer.
  'moves' as const,
];

const TOTALS = [
  ...(['bytesRead', 'bytesWritten', 'blocksRead', 'blocksWritten', 'blocksRemoved', 'corruptFound'] as const),
  // Requests from this machine and from others, and those that ended because a connection was lost.
  ...(['localReads', 'remoteReads', 'localWrites', 'remoteWrites', 'networkErrors'] as const),
  // Bytes that WebHDFS has read from this datanode's own replicas, and from other datanodes.
  ...(['webLocalBytes', 'webRemoteBytes'] as const),
  // Short-circuit reads: replicas whose files were passed, refused requests for files, connections over the limit.
  ...(['filesPassed', 'filesRefused', 'localDropped'] as const),
];

const NAMES = [...GAUGES, ...TOTALS];
type Name = (typeof NAMES)[number];
const CELL_OF = Object.fromEntries(NAMES.map((name, cell) => [name, cell])) as Record<Name, number>;

/** The counters of a datanode's transfers. Each field is the sum over all its threads. */
export type TransferCounters = Readonly<Record<Name, number>> & { add(name: Name, change: number): void };

/** The shared memory for the counters of the main thread and all workers. Each thread writes only its own row. */
export function newSharedCounterMemory(workers: number): Float64Array {
  return new Float64Array(new SharedArrayBuffer(8 * NAMES.length * (workers + 1)));
}

/**
 * The counters for one thread. If it replaces another, it keeps the predecessor's totals and clears the gauges.
 * @param thread 0 for the main thread, 1 and above for workers
 */
export function transferCountersForThread(cells: Float64Array, thread: number): TransferCounters {
  const row = thread * NAMES.length;
  cells.fill(0, row, row + GAUGES.length);
  const counters = {
    add(name: Name, change: number): void {
      cells[row + CELL_OF[name]]! += change;
    },
  };
  const sumOf = (name: Name): number => {
    let sum = 0;
    for (let at = CELL_OF[name]; at < cells.length; at += NAMES.length) sum += cells[at]!;
    return sum;
  };
  for (const name of NAMES) Object.defineProperty(counters, name, { get: () => sumOf(name) });
  return counters as TransferCounters;
}

/** The latencies of requests on the data port, in seconds. */
export interface TransferLatencies {
  readonly read: HistogramSeries;
  readonly write: HistogramSeries;
  readonly copy: HistogramSeries;
  readonly replace: HistogramSeries;
  readonly checksum: HistogramSeries;
  /** From forwarding a packet to the ack of the next datanode. Each pipeline times one packet at a time. */
  readonly packetAck: HistogramSeries;
}

const TIMED: Readonly<Record<number, keyof TransferLatencies>> = {
  [Op.READ_BLOCK]: 'read',
  [Op.WRITE_BLOCK]: 'write',
  [Op.COPY_BLOCK]: 'copy',
  [Op.REPLACE_BLOCK]: 'replace',
  [Op.BLOCK_CHECKSUM]: 'checksum',
};

/** Counts a request on the data port that was served. */
export function recordTransferRequest(
  { counters, latencies }: { readonly counters: TransferCounters; readonly latencies: TransferLatencies },
  op: number,
  isLocal: boolean,
  tookMs: number,
): void {
  const timed = TIMED[op];
  if (timed !== undefined) latencies[timed].observe(tookMs / 1000);
  if (op === Op.READ_BLOCK) counters.add(isLocal ? 'localReads' : 'remoteReads', 1);
  if (op === Op.WRITE_BLOCK) counters.add(isLocal ? 'localWrites' : 'remoteWrites', 1);
}
