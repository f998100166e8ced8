import { Op } from '@rfs/protocol/transfer';
import { ParityFindings } from './groups/parity-findings.js';
import { PeerLatencies, type SlowPeerLimits } from './receiving/peer-latencies.js';
import type { TransferCounters, TransferLatencies } from './service.js';
import type { Connection } from './wire/connection.js';

const TIMED: Readonly<Record<number, keyof TransferLatencies>> = {
  [Op.READ_BLOCK]: 'read',
  [Op.WRITE_BLOCK]: 'write',
  [Op.COPY_BLOCK]: 'copy',
  [Op.REPLACE_BLOCK]: 'replace',
  [Op.BLOCK_CHECKSUM]: 'checksum',
};

/** The counters of a datanode that has done nothing yet. */
export function newCounters(latencies: TransferLatencies, limits: SlowPeerLimits): TransferCounters {
  return {
    active: 0,
    writers: 0,
    copies: 0,
    reconstructionXmits: 0,
    parity: new ParityFindings(),
    moves: 0,
    bytesRead: 0,
    bytesWritten: 0,
    blocksRead: 0,
    blocksWritten: 0,
    blocksRemoved: 0,
    corruptFound: 0,
    reads: { local: 0, remote: 0 },
    writes: { local: 0, remote: 0 },
    networkErrors: 0,
    latencies,
    peers: new PeerLatencies(limits),
  };
}

/** Counts a request on the data port that was served. */
export function countRequest(counters: TransferCounters, op: number, connection: Connection, tookMs: number): void {
  const timed = TIMED[op];
  if (timed !== undefined) counters.latencies[timed].observe(tookMs / 1000);
  const origin = connection.inProcess || connection.remoteAddress === connection.localAddress ? 'local' : 'remote';
  if (op === Op.READ_BLOCK) counters.reads[origin]++;
  if (op === Op.WRITE_BLOCK) counters.writes[origin]++;
}
