import type { ChecksumProto, DatanodeInfoProto, LocatedBlockProto } from '@rfs/protocol/messages';
import type { StripeCell } from '../erasure-coder/index.js';
import { type BlockRange, BlockReader } from './block-reader.js';
import type { DatanodeReadConnections } from './connections.js';
import { ReplicaReadError } from './errors.js';

export interface InternalBlockReaderOptions
  extends Pick<BlockRange, 'clientName' | 'verify' | 'readAheadBytes' | 'span'> {
  readonly connections: DatanodeReadConnections;
  /** Called for each replica that could not be read. */
  readonly onFailure: (replica: LocatedBlockProto, problem: ReplicaReadError) => void;
}

/** One request to a datanode, and how much of its response was consumed. */
interface Transfer {
  readonly abort: AbortController;
  readonly reader: Promise<BlockReader>;
  readonly end: number;
  position: number;
}

/** Reads ranges of one internal block of a block group. Ranges that follow each other come from one request. */
export class InternalBlockReader {
  /** The checksum format of the replica, known after the first read. */
  checksum: ChecksumProto | undefined;
  /** The replicas that have not failed. */
  private readonly replicas: LocatedBlockProto[];
  private readonly plannedEnd: number;
  private readonly options: InternalBlockReaderOptions;
  private transfer: Transfer | undefined;

  /** @param plannedEnd up to where in the internal block the caller expects to read */
  constructor(replicas: readonly LocatedBlockProto[], plannedEnd: number, options: InternalBlockReaderOptions) {
    this.replicas = [...replicas];
    this.plannedEnd = plannedEnd;
    this.options = options;
  }

  get hasReplica(): boolean {
    return this.replicas.length > 0;
  }

  /** The datanode that the next read uses. Undefined without a replica. */
  get datanode(): DatanodeInfoProto | undefined {
    return this.replicas[0]?.locs[0];
  }

  /** The verified bytes from `from` to `to`, valid until the next read. Undefined when all replicas have failed, or after `stop`. */
  async read(from: number, to: number): Promise<StripeCell | undefined> {
    for (let replica = this.replicas[0]; replica !== undefined; replica = this.replicas[0]) {
      const transfer = this.transferFor(replica, from, to);
      try {
        return await this.take(transfer, to);
      } catch (error) {
        if (transfer.abort.signal.aborted) return undefined;
        if (!(error instanceof ReplicaReadError)) throw error;
        this.stop();
        this.replicas.shift();
        this.options.onFailure(replica, error);
      }
    }
    return undefined;
  }

  /** Nothing can be read after this. */
  close(): void {
    this.stop();
    this.replicas.length = 0;
  }

  /** Aborts the current request. The next read sends a new one. */
  stop(): void {
    this.transfer?.abort.abort();
    this.transfer = undefined;
  }

  private transferFor(block: LocatedBlockProto, from: number, to: number): Transfer {
    if (this.transfer?.position === from && this.transfer.end >= to) return this.transfer;
    this.stop();
    const { connections, clientName, verify, readAheadBytes, span } = this.options;
    const end = Math.max(to, this.plannedEnd);
    const range = { block, offset: from, lengthBytes: end - from, clientName, verify, readAheadBytes, span };
    const abort = new AbortController();
    const reader = BlockReader.open(range, block.locs[0]!.id, connections, abort.signal);
    this.transfer = { abort, reader, end, position: from };
    return this.transfer;
  }

  private async take(transfer: Transfer, to: number): Promise<StripeCell> {
    const reader = await transfer.reader;
    this.checksum = reader.checksum;
    const pieces = await reader.nextBytes(to - transfer.position);
    transfer.position = to;
    return pieces;
  }
}
