import type { DatanodeIDProto, LocatedBlockProto } from '@rfs/protocol/messages';
import { blockTokenGrantOf } from '@rfs/protocol/tokens';
import type { DataConnection } from '@rfs/protocol/transfer';
import { type Block, formatBlock, type ReadableReplica } from '../../store/index.js';
import { blockFromProto } from '../proto-conversions.js';
import { requiredAccessForRead } from '../requested-access.js';
import type { DataTransferDeps } from '../service.js';
import { chunkAlignedRange, roundDownToChunks, type SendRange } from './block-sender.js';
import { reportReadFailure } from './read-notifications.js';
import { Readahead } from './readahead.js';
import { checksumBytesToRead, readVerified, readVerifiedSync } from './verified-read.js';

/** The first piece is small, so that short reads complete quickly. */
const SMALL_PIECE_BYTES = 64 * 1024;
/** While one piece is used, the next one is read. So a slow reader holds two pieces. */
const LARGE_PIECE_BYTES = 256 * 1024;
/**
 * This many readers may hold large pieces. Each additional reader holds one small piece, so that a thousand slow
 * readers use little memory. This limit and KEPT_PIECES are divided among the workers.
 */
const MAX_LARGE_READERS = 32;
/** How many pieces of memory are kept for later reads. */
const KEPT_PIECES = 32;

/**
 * Reuses the memory of pieces. New memory causes a page fault for each page, which costs as much as the reading itself.
 */
class PieceMemory {
  readers = 0;
  private readonly small: Buffer[] = [];
  private readonly large: Buffer[] = [];
  private readonly workers: number;

  constructor(workers: number) {
    this.workers = workers;
  }

  get isOverloaded(): boolean {
    return this.readers > Math.ceil(MAX_LARGE_READERS / this.workers);
  }

  /** Returns memory for at least `bytes` bytes. */
  take(bytes: number): Buffer {
    if (bytes <= SMALL_PIECE_BYTES) return this.small.pop() ?? Buffer.allocUnsafeSlow(SMALL_PIECE_BYTES);
    if (bytes <= LARGE_PIECE_BYTES) return this.large.pop() ?? Buffer.allocUnsafeSlow(LARGE_PIECE_BYTES);
    return Buffer.allocUnsafeSlow(bytes);
  }

  give(memory: Buffer): void {
    // A chunk that is longer than a large piece has memory of its own, which is not kept.
    if (memory.length > LARGE_PIECE_BYTES) return;
    const free = memory.length === SMALL_PIECE_BYTES ? this.small : this.large;
    if (free.length < Math.max(2, KEPT_PIECES / this.workers)) free.push(memory);
  }
}

/** Reads replicas inside this process, without the data port. WebHDFS uses this, as a client within the datanode. */
export class InProcessReads {
  private readonly service: () => DataTransferDeps | null;
  private readonly dialSelf: () => DataConnection;
  private readonly memory: PieceMemory;

  /**
   * @param service returns null until a namenode is known
   * @param dialSelf connects to the datanode's own data port
   * @param workers the number of the datanode's workers
   */
  constructor(service: () => DataTransferDeps | null, dialSelf: () => DataConnection, workers = 1) {
    this.memory = new PieceMemory(workers);
    this.service = service;
    this.dialSelf = dialSelf;
  }

  /**
   * The verified pieces of a range of a block; undefined when there is no replica here, or the token does not allow
   * reading it. Each piece is valid until the next one is requested. If the replica cannot be read, the iterator
   * throws. Damage is reported to the namenodes.
   */
  async open(
    { b, blockToken }: Pick<LocatedBlockProto, 'b' | 'blockToken'>,
    offset: number,
    lengthBytes: number,
  ): Promise<AsyncIterable<Uint8Array> | undefined> {
    const service = this.service();
    const block = blockFromProto(b);
    const isHere =
      service !== null && (service.readers.isKnown(block) || (await service.main.call('view', block)) !== null);
    const isAllowed =
      isHere &&
      service.access.check(blockToken, requiredAccessForRead({ block: b }, offset + lengthBytes), 'WebHDFS') ===
        undefined;
    const client = blockTokenGrantOf(blockToken).user ?? 'WebHDFS';
    return isAllowed ? this.pieces(service, block, offset, lengthBytes, client) : undefined;
  }

  /** @inheritdoc InProcessReplicas */
  dial({ datanodeUuid }: DatanodeIDProto): DataConnection | undefined {
    return this.service()?.datanodeUuid === datanodeUuid ? this.dialSelf() : undefined;
  }

  countRemote(bytes: number): void {
    this.service()?.counters.add('webRemoteBytes', bytes);
  }

  private async *pieces(
    service: DataTransferDeps,
    block: Block,
    offset: number,
    lengthBytes: number,
    client: string,
  ): AsyncGenerator<Uint8Array, void> {
    const replica = await service.readers.open(block, offset + lengthBytes);
    if (replica.view.generationStamp > block.generationStamp) {
      await replica.close();
      // The reader continues over the data port, where it learns that it must ask the namenode (rfsRefusesNewerStamp).
      throw new Error(`The replica of ${formatBlock(block)} has a newer generation stamp`);
    }
    const range = chunkAlignedRange(replica, offset, lengthBytes);
    if (range === null) {
      await replica.close();
      // If the replica is shorter than others, it is not damaged: this disk may be slower, or the block was truncated.
      throw new Error(`${formatBlock(block)} has only ${replica.endBytes} bytes on this datanode`);
    }
    const share = service.shares.join('read', client);
    const readahead = new Readahead(service, replica, range, { client });
    try {
      for await (const { position, data } of verified(replica, range, this.memory, readahead)) {
        await share.wait(data.length);
        const from = Math.max(0, offset - position);
        const piece = data.subarray(from, Math.min(data.length, offset + lengthBytes - position));
        service.counters.add('webLocalBytes', piece.length);
        yield piece;
      }
      service.counters.add('blocksRead', 1);
    } catch (error) {
      await reportReadFailure(service, block, replica, error);
      throw error;
    } finally {
      share.leave();
      await readahead.close();
      await replica.close();
    }
  }
}

interface VerifiedPiece {
  readonly position: number;
  readonly data: Buffer;
  /** The memory that contains `data`. */
  readonly memory: Buffer;
}

/**
 * The range in pieces of whole chunks. While one piece is used, the next one is read, unless there are many readers.
 */
async function* verified(
  replica: ReadableReplica,
  range: SendRange,
  memory: PieceMemory,
  readahead: Readahead,
): AsyncGenerator<VerifiedPiece, void> {
  const checksums = Buffer.allocUnsafe(checksumBytesToRead(replica, replica.format, LARGE_PIECE_BYTES));
  let position = range.startBytes;
  const start = (): Promise<VerifiedPiece> | undefined => {
    if (position >= range.endBytes) return undefined;
    const most = position === range.startBytes || memory.isOverloaded ? SMALL_PIECE_BYTES : LARGE_PIECE_BYTES;
    const length = Math.min(roundDownToChunks(most, replica.format), range.endBytes - position);
    const piece = readPiece(replica, position, length, memory.take(length), checksums, readahead);
    // This promise is awaited later. Until then, a failure must not count as an unhandled rejection.
    piece.catch(() => undefined);
    position += length;
    return piece;
  };
  memory.readers++;
  let next = start();
  let taken: VerifiedPiece | undefined;
  try {
    while (next !== undefined) {
      taken = await next;
      next = memory.isOverloaded ? undefined : start();
      yield taken;
      memory.give(taken.memory);
      taken = undefined;
      next ??= start();
    }
  } finally {
    memory.readers--;
    if (taken !== undefined) memory.give(taken.memory);
    // The files are closed and the memory is reused afterwards, so the running read must finish first.
    const [rest] = await Promise.allSettled([next]);
    if (rest.status === 'fulfilled' && rest.value !== undefined) memory.give(rest.value.memory);
  }
}

async function readPiece(
  replica: ReadableReplica,
  position: number,
  length: number,
  memory: Buffer,
  checksums: Buffer,
  readahead: Readahead,
): Promise<VerifiedPiece> {
  const data = memory.subarray(0, length);
  const wanted = checksums.subarray(0, checksumBytesToRead(replica, replica.format, length));
  if (!readVerifiedSync(replica, position, data, wanted))
    await readVerified(replica, position, data, wanted, readahead);
  readahead.advance(position + length);
  return { position, data, memory };
}
