import { maxOf } from '@rfs/base/collections';
import type { Clock } from '@rfs/base/env';
import { type ErasureCodingPolicy, internalBlockBytes } from '@rfs/protocol/erasure-coding';
import type { ChecksumProto, LocatedBlockProto } from '@rfs/protocol/messages';
import { ErasureCoder, type Stripe, type StripeCell } from '../erasure-coder/index.js';
import { InternalBlockReader, type InternalBlockReaderOptions } from './internal-block-reader.js';
import { internalBlocksOf } from './internal-blocks.js';
import type { SlowDatanodes } from './slow-datanodes.js';

export interface StripeReaderOptions extends InternalBlockReaderOptions {
  readonly clock: Clock;
  /** When an internal block has not delivered its range after this time, other internal blocks are read too. */
  readonly slowMs: number;
  /** Shares the knowledge of slow datanodes with other readers. */
  readonly slowDatanodes?: SlowDatanodes;
}

const MIN_RANGE_BYTES = 256 * 1024;

/** So many internal blocks of a block group could not be read that the others cannot be decoded. */
export class TooFewInternalBlocksError extends Error {
  override readonly name = 'TooFewInternalBlocksError';
}

/**
 * Reads the same range of several internal blocks of a block group, and decodes the internal blocks that are missing,
 * corrupt or slow (StripeReader). Clients and datanodes use it. Positions count within an internal block. One read may
 * run at a time.
 */
export class StripeReader {
  readonly policy: ErasureCodingPolicy;
  readonly coder: ErasureCoder;
  private readonly groupBytes: number;
  private readonly options: StripeReaderOptions;
  private readonly internalBlocks: readonly InternalBlockReader[];
  /** Internal blocks that were too slow. They are read again only if no others are left. */
  private readonly slow = new Set<number>();

  /** @param plannedBytes up to where in the group the caller expects to read */
  constructor(
    group: LocatedBlockProto,
    policy: ErasureCodingPolicy,
    options: StripeReaderOptions,
    plannedBytes = group.b.numBytes ?? 0,
  ) {
    this.policy = policy;
    this.coder = new ErasureCoder(policy);
    this.groupBytes = group.b.numBytes ?? 0;
    this.options = options;
    this.internalBlocks = internalBlocksOf(group, policy).map(
      (replicas, index) => new InternalBlockReader(replicas, internalBlockBytes(policy, plannedBytes, index), options),
    );
    for (const [index, { datanode }] of this.internalBlocks.entries())
      if (datanode !== undefined && options.slowDatanodes?.isAvoided(datanode)) this.slow.add(index);
  }

  /** The checksum format of the internal blocks, known after the first read. */
  get checksum(): ChecksumProto | undefined {
    return this.internalBlocks.find((internalBlock) => internalBlock.checksum !== undefined)?.checksum;
  }

  /** True when the internal block is read from a datanode, as far as is known. Otherwise it is decoded. */
  isHealthy(index: number): boolean {
    return this.internalBlocks[index]!.hasReplica && !this.slow.has(index);
  }

  /** Cuts the length of the longest of these internal blocks into ranges of whole cells, to read them one after another. */
  *ranges(internalBlocks: readonly number[]): Generator<{ from: number; to: number }> {
    const { cellSizeBytes } = this.policy;
    const rangeBytes = cellSizeBytes * Math.ceil(MIN_RANGE_BYTES / cellSizeBytes);
    const end = maxOf(internalBlocks.map((index) => internalBlockBytes(this.policy, this.groupBytes, index)));
    for (let from = 0; from < end; from += rangeBytes) yield { from, to: Math.min(end, from + rangeBytes) };
  }

  /** How many bytes an internal block has from `from` to `to`. */
  private cellBytes(index: number, from: number, to: number): number {
    return Math.max(0, Math.min(to, internalBlockBytes(this.policy, this.groupBytes, index)) - from);
  }

  /**
   * Returns the cells of the internal blocks `wanted`, and those that they were decoded from. A cell ends where its
   * internal block ends. They are valid until the next read. Throws TooFewInternalBlocksError.
   */
  async read(wanted: readonly number[], from: number, to: number): Promise<Stripe> {
    const cells = await this.fetch(wanted, from, to);
    const missing = wanted.filter((index) => !cells.has(index));
    if (missing.length === 0) return cells;
    const sources = new Map([...cells].slice(0, this.policy.dataUnits));
    const decoded = this.coder.compute(sources, missing, to - from);
    for (const [at, index] of missing.entries()) {
      cells.set(index, [decoded[at]!.subarray(0, this.cellBytes(index, from, to))]);
    }
    return cells;
  }

  /** The cells of all internal blocks that can be read, as they are stored. Nothing is decoded. */
  async readStored(from: number, to: number): Promise<Stripe> {
    const cells = await Promise.all(this.internalBlocks.map((_, index) => this.readInternalBlock(index, from, to)));
    return new Map(cells.flatMap((cell, index) => (cell === undefined ? [] : [[index, cell]])));
  }

  close(): void {
    for (const internalBlock of this.internalBlocks) internalBlock.close();
  }

  private async readInternalBlock(index: number, from: number, to: number): Promise<StripeCell | undefined> {
    const bytes = this.cellBytes(index, from, to);
    if (bytes === 0) return [];
    const cell = await this.internalBlocks[index]!.read(from, from + bytes);
    const { datanode } = this.internalBlocks[index]!;
    if (cell !== undefined && datanode !== undefined) this.options.slowDatanodes?.recordDelivery(datanode);
    return cell;
  }

  private markSlow(index: number): void {
    const { datanode } = this.internalBlocks[index]!;
    this.slow.add(index);
    if (datanode !== undefined) this.options.slowDatanodes?.recordLoss(datanode, this.options.slowMs);
  }

  /** Reads until it has all wanted cells, or enough cells to decode them. */
  private async fetch(wanted: readonly number[], from: number, to: number): Promise<Map<number, StripeCell>> {
    const { dataUnits } = this.policy;
    const cells = new Map<number, StripeCell>();
    const running = new Map<number, Promise<void>>();
    const overdue = new Set<number>();
    const start = (index: number): void => {
      const reading = this.readInternalBlock(index, from, to).then((cell) => {
        running.delete(index);
        overdue.delete(index);
        if (cell !== undefined) cells.set(index, cell);
      });
      running.set(index, reading);
    };
    const isEmpty = (index: number) => this.cellBytes(index, from, to) === 0;
    const isIdle = (index: number) => !cells.has(index) && !running.has(index);
    const isExpected = (index: number) => cells.has(index) || (this.isHealthy(index) && !overdue.has(index));
    const cost = (index: number) => (isEmpty(index) ? 0 : this.slow.has(index) ? 3 : wanted.includes(index) ? 1 : 2);
    try {
      while (cells.size < dataUnits && !wanted.every((index) => cells.has(index))) {
        if (wanted.every((index) => isEmpty(index) || isExpected(index))) wanted.filter(isIdle).forEach(start);
        else {
          const lacking = dataUnits - cells.size - running.size + overdue.size;
          const spares = [...this.internalBlocks.keys()].filter(
            (at) => isIdle(at) && (isEmpty(at) || this.internalBlocks[at]!.hasReplica),
          );
          spares.sort((a, b) => cost(a) - cost(b));
          spares.slice(0, Math.max(0, lacking)).forEach(start);
        }
        if (running.size === 0)
          throw new TooFewInternalBlocksError(`only ${cells.size} of ${dataUnits} internal blocks can be read`);
        if (!(await this.anyInTime(running.values()))) for (const index of running.keys()) overdue.add(index);
      }
      for (const index of overdue) this.markSlow(index);
      return new Map(cells);
    } finally {
      for (const index of running.keys()) this.internalBlocks[index]!.stop();
    }
  }

  /** Resolves to false if none of the reads finishes within `slowMs`. */
  private anyInTime(reads: Iterable<Promise<void>>): Promise<boolean> {
    return new Promise((resolve, reject) => {
      const timer = this.options.clock.setTimer(this.options.slowMs, () => resolve(false));
      Promise.race(reads)
        .then(() => resolve(true), reject)
        .finally(() => timer.cancel());
    });
  }
}
