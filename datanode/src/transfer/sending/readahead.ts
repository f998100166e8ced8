import { type Clock, pause } from '@rfs/base/env';
import type { CachingStrategyProto } from '@rfs/protocol/messages';
import { ConnectionLost } from '@rfs/protocol/transfer';
import {
  BACKGROUND_IO_CLIENT,
  metaFileLength,
  type ReadableReplica,
  SEEK_EQUIVALENT_BYTES,
} from '../../store/index.js';
import type { DataTransferDeps } from '../service.js';

const [KIB, MIB] = [1024, 1024 * 1024];
/** A range up to this length is read directly, because one read covers it. */
const SHORT_RANGE_BYTES = 64 * KIB;
/** The datanode's setting for drop-behind applies to longer ranges (BlockSender.LONG_READ_THRESHOLD_BYTES). */
const LONG_RANGE_BYTES = 256 * KIB;
/** The window for a range that will be read completely. */
const RANGE_WINDOW_BYTES = 8 * MIB;
/** Limits the readahead that a client can request. */
const MAX_WINDOW_BYTES = 64 * MIB;
/** The windows of all transfers together. More could be evicted before they are used. */
const TOTAL_WINDOW_BYTES = 1024 * MIB;
/** Checksums are read in aligned pieces of up to this size, so that later reads of the block find them in the cache. */
const MAX_CHECKSUM_WINDOW_BYTES = 512 * KIB;
/** After this many bytes a reader counts as sequential. Its next window is then requested before it is needed. */
const SEQUENTIAL_BYTES = 16 * MIB;
/** Until then, the next window waits for this share of the time that the last one took, up to a limit. */
const [GRACE_SHARE, MAX_GRACE_MS] = [1 / 8, 50];
const EVICTION_INTERVAL_BYTES = 8 * MIB;

/** The range of a replica that one request reads. */
interface Range {
  readonly startBytes: number;
  readonly endBytes: number;
}

/** Who reads a range. */
export interface ReadaheadClient {
  readonly client: string;
  /** The client's own settings, which override those of the datanode. */
  readonly strategy?: CachingStrategyProto | undefined;
  /** The reader's connection. No further window is read once it is lost. */
  readonly connection?: { readonly isLost: boolean };
}

/**
 * Manages the page cache for one read of a range (BlockSender.manageOsCache). From the first cache miss on, it requests
 * the data and the checksums in large windows, so that the disk seeks once for each window and not for each packet.
 *
 * A range that ends inside the block is a positional read, which the client reads completely. For a stream, Hadoop's
 * client requests the rest of the block, and closes the connection when it seeks. So its windows begin small and grow,
 * unless it begins at the start of the block, and the client has read its last such stream to the end.
 */
export class Readahead {
  readonly client: string;
  readonly dropsBehind: boolean;
  private readonly replica: ReadableReplica;
  private readonly range: Range;
  private readonly clock: Clock;
  private readonly connection: ReadaheadClient['connection'];
  /** Where the reader is expected to need all data up to the end of the range. */
  private readonly sequentialFrom: number;
  /** 0 if nothing is read ahead. */
  private readonly maxWindowBytes: number;
  /** False if the first window already has the maximum size. */
  private readonly isWindowGrowing: boolean;
  /** Undefined unless the range is all of a large block. */
  private readonly readsWholeBlocks: DataTransferDeps['readsWholeBlocks'] | undefined;
  /** The windows that the reader has not passed, in order. */
  private readonly windows: (Range & { readonly cached: Promise<unknown> })[] = [];
  /** The ends of what has been requested from the data file and the meta file. 0 before the first cache miss. */
  private requestedBytes = 0;
  private requestedMetaBytes = 0;
  private graceMs = 0;
  private position: number;
  private evictedBytes: number;

  constructor(
    {
      clock,
      settings,
      counters,
      readsWholeBlocks,
    }: Pick<DataTransferDeps, 'clock' | 'settings' | 'counters' | 'readsWholeBlocks'>,
    replica: ReadableReplica,
    range: Range,
    { client, strategy, connection }: ReadaheadClient,
  ) {
    const lengthBytes = range.endBytes - range.startBytes;
    const isReadCompletely = range.endBytes < replica.endBytes || client === BACKGROUND_IO_CLIENT;
    const wantedBytes = isReadCompletely ? RANGE_WINDOW_BYTES : (strategy?.readahead ?? settings.readaheadBytes);
    const limitBytes = Math.min(MAX_WINDOW_BYTES, Math.ceil(TOTAL_WINDOW_BYTES / Math.max(1, counters.active)));
    this.replica = replica;
    this.range = range;
    this.clock = clock;
    this.client = client;
    this.connection = connection;
    this.dropsBehind = strategy?.dropBehind ?? (settings.dropsBehindReads && lengthBytes > LONG_RANGE_BYTES);
    if (lengthBytes >= Math.max(replica.endBytes, RANGE_WINDOW_BYTES)) this.readsWholeBlocks = readsWholeBlocks;
    const isSequential = isReadCompletely || this.readsWholeBlocks?.get(client) === true;
    this.sequentialFrom = range.startBytes + (isSequential ? 0 : SEQUENTIAL_BYTES);
    this.maxWindowBytes = lengthBytes <= SHORT_RANGE_BYTES ? 0 : Math.max(0, Math.min(wantedBytes, limitBytes));
    this.isWindowGrowing = !isSequential && strategy?.readahead === undefined;
    this.position = this.evictedBytes = range.startBytes;
  }

  /** True if a read up to `endBytes` needs no further window. */
  covers(endBytes: number): boolean {
    return this.maxWindowBytes === 0 || endBytes <= this.requestedBytes;
  }

  /**
   * Handles a cache miss for the bytes from `position` to `endBytes`. Rejects with ConnectionLost.
   * @returns true when the window with these bytes has been read; false if they must be read directly
   */
  async fetch(position: number, endBytes: number): Promise<boolean> {
    if (this.maxWindowBytes === 0) return false;
    if (!this.covers(endBytes)) {
      // The socket buffers hide how much the client has read. One that is about to seek gets time to disconnect.
      if (this.graceMs >= 1) await pause(this.clock, this.graceMs);
      if (this.connection?.isLost) throw new ConnectionLost('the reader has disconnected');
      this.request(Math.max(position, this.requestedBytes), endBytes);
    }
    await Promise.all(this.windows.filter(({ startBytes }) => startBytes < endBytes).map(({ cached }) => cached));
    return true;
  }

  /** Records that all bytes below `position` have been read. */
  advance(position: number): void {
    const { windows, requestedBytes } = this;
    this.position = position;
    while (windows.length > 0 && windows[0]!.endBytes <= position) windows.shift();
    const isInLastWindow = requestedBytes > 0 && position > (windows.at(-1)?.startBytes ?? 0);
    const nextBytes = Math.max(position, requestedBytes);
    if (isInLastWindow && position > this.sequentialFrom && nextBytes < this.range.endBytes) this.request(nextBytes, 0);
    if (this.dropsBehind && position - this.evictedBytes >= EVICTION_INTERVAL_BYTES) void this.evict(position);
  }

  /** Must be called before the replica is closed. Never rejects. */
  async close(): Promise<void> {
    this.readsWholeBlocks?.set(this.client, this.position >= this.range.endBytes);
    if (!this.dropsBehind) return;
    await Promise.all(this.windows.map(({ cached }) => cached));
    await this.evict(Math.max(this.position, this.requestedBytes));
  }

  /** Requests the next window, which extends at least to `minEndBytes`. */
  private request(startBytes: number, minEndBytes: number): void {
    const { clock, range } = this;
    const windowBytes = Math.min(
      this.maxWindowBytes,
      this.isWindowGrowing ? grownWindow(startBytes - range.startBytes) : Infinity,
    );
    // A short remainder is not worth a seek of its own.
    const isLast = range.endBytes - startBytes <= windowBytes * 1.25;
    const endBytes = isLast ? range.endBytes : Math.max(minEndBytes, startBytes + windowBytes);
    const startMs = clock.monotonicMs();
    const checksums = this.prefetchChecksums(startBytes, endBytes);
    const data = this.replica.data.advise('prefetch', startBytes, endBytes - startBytes, this.client);
    const cached = Promise.all([checksums, data]).then(() => {
      const mayStop = this.connection !== undefined && endBytes <= this.sequentialFrom;
      this.graceMs = mayStop ? Math.min(MAX_GRACE_MS, (clock.monotonicMs() - startMs) * GRACE_SHARE) : 0;
    });
    this.windows.push({ startBytes, endBytes, cached });
    this.requestedBytes = endBytes;
  }

  private prefetchChecksums(startBytes: number, endBytes: number): Promise<void> | undefined {
    const { meta, format, endBytes: replicaBytes } = this.replica;
    const neededEnd = metaFileLength(format, endBytes);
    if (meta === null || neededEnd <= this.requestedMetaBytes) return undefined;
    // At most half as much as the data, so that little is wasted on a disk that does not seek.
    const pieceBytes = Math.min(MAX_CHECKSUM_WINDOW_BYTES, 2 ** Math.floor(Math.log2((endBytes - startBytes + 1) / 2)));
    const first = metaFileLength(format, startBytes - (startBytes % format.bytesPerChecksum));
    const from = Math.max(this.requestedMetaBytes, first - (first % pieceBytes));
    const pieceEnd = Math.ceil(neededEnd / pieceBytes) * pieceBytes;
    const fileBytes = metaFileLength(format, replicaBytes);
    this.requestedMetaBytes = fileBytes - pieceEnd < pieceBytes / 4 ? fileBytes : pieceEnd;
    return meta.advise('prefetch', from, this.requestedMetaBytes - from, this.client);
  }

  /** Begins at the start of the range each time, because the kernel evicts only large pages that are covered completely. */
  private evict(endBytes: number): Promise<void> {
    const { startBytes } = this.range;
    this.evictedBytes = endBytes;
    return this.replica.data.advise('evict', startBytes, endBytes - startBytes, this.client);
  }
}

/**
 * The next window of a stream that has read `readBytes`. If the stream reads as much again, this size minimizes the time for
 * its seeks plus the time for the unused half of its last window. It is a multiple of 512 KiB.
 */
function grownWindow(readBytes: number): number {
  const bytes = Math.max(SEEK_EQUIVALENT_BYTES, Math.sqrt(2 * readBytes * SEEK_EQUIVALENT_BYTES));
  return Math.ceil(bytes / (512 * KIB)) * 512 * KIB;
}
