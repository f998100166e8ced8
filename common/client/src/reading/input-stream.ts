import { type Clock, pause, type Random } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import { idToText } from '@rfs/base/ids';
import { type Span, SpanKind, type Tracer } from '@rfs/base/tracing';
import { failure, refusalError } from '@rfs/protocol/exceptions';
import type { DatanodeInfoProto, FileEncryptionInfoProto, LocatedBlockProto } from '@rfs/protocol/messages';
import { createCipherAtOffset, type FileEncryptionKey } from '../kms/index.js';
import type { NamenodeCalls } from '../namenodes/index.js';
import { isThisHost } from '../network/index.js';
import type { ClientSettings } from '../settings/index.js';
import { readBlockGroupRange } from './block-group-range.js';
import { READ_AHEAD_BYTES } from './block-reader.js';
import type { DatanodeReadConnections } from './connections.js';
import { NoValidReplicaForRangeError, ReplicaReadError } from './errors.js';
import { type ExpectedFileVersion, type FileBlock, FileBlocks } from './file-blocks.js';
import { HedgedReader } from './hedged-reader.js';
import type { InProcessReplicas } from './in-process-replicas.js';
import { ReadSizer } from './read-sizer.js';
import type { SlowDatanodes } from './slow-datanodes.js';
import { StripeReader, type StripeReaderOptions, TooFewInternalBlocksError } from './stripe-reader.js';
import type { DatanodeRpcIdentity } from './visible-length.js';

export interface InputStreamOptions {
  readonly path: string;
  readonly expected?: ExpectedFileVersion;
  readonly clientName: string;
  readonly caller: DatanodeRpcIdentity;
  readonly verifyChecksum: boolean;
  /** How many verified bytes may wait for the reader; 2 MiB by default. */
  readonly readAheadBytes?: number | undefined;
  /** Local replicas, which are tried before a datanode for each block. */
  readonly localReplicas?: InProcessReplicas | undefined;
  /** Fetches the key of a file in an encryption zone. */
  readonly keyOf: ((info: FileEncryptionInfoProto) => Promise<FileEncryptionKey>) | undefined;
  readonly namenodes: NamenodeCalls;
  readonly connections: DatanodeReadConnections;
  readonly slowDatanodes: SlowDatanodes;
  readonly settings: ClientSettings;
  readonly clock: Clock;
  readonly random: Random;
  readonly tracer?: Tracer | undefined;
}

/**
 * With more concurrent readers than this, most are waiting for slow consumers, so blocks are requested in smaller
 * ranges.
 */
const MANY_READERS = 16;

/** The problems with the replicas of one block so far. */
class Attempts {
  /** Datanodes that failed. They are not tried again until all others have failed too. */
  readonly dead = new Set<string>();
  readonly corrupt = new Map<string, DatanodeInfoProto>();
  readonly failures: string[] = [];
  /** False after a failure that says nothing about the content of a replica. */
  isConclusive = true;
  rounds = 0;
  /** True when nothing was read since the last token was fetched, so another one would not help. */
  hasFreshToken = false;
}

/** The file was converted to another layout with the same content. Reading continues with the new blocks. */
class FileConverted extends Error {
  readonly position: number;

  constructor(position: number) {
    super();
    this.position = position;
  }
}

/** A file that is open for reading. It has no current position, so several readers may use it at the same time. */
export class DfsInputStream {
  private readonly options: InputStreamOptions;
  private readonly blocks: FileBlocks;
  private key: FileEncryptionKey | undefined;

  private constructor(options: InputStreamOptions) {
    this.options = options;
    const { path, namenodes, settings, clock, caller, expected } = options;
    this.blocks = new FileBlocks(path, namenodes, settings, clock, caller, expected);
  }

  static async open(options: InputStreamOptions): Promise<DfsInputStream> {
    const stream = new DfsInputStream(options);
    await stream.blocks.open();
    const { encryption } = stream.blocks;
    if (encryption !== undefined) stream.key = await options.keyOf?.(encryption);
    return stream;
  }

  /** The number of bytes that could be read when the file was opened. */
  get lengthBytes(): number {
    return this.blocks.lengthBytes;
  }

  /** The content version when the file was opened. Undefined with Apache's namenode. */
  get version(): string | undefined {
    return this.blocks.version;
  }

  /** The key of a file in an encryption zone, unless it was opened raw. */
  get fileKey(): FileEncryptionKey | undefined {
    return this.key;
  }

  /** True when the file was not being written, so its length and blocks do not change. */
  get isClosed(): boolean {
    return this.blocks.isClosed;
  }

  /**
   * Reads from `position` until `into` is full or the file ends. Returns the number of bytes. Once `stop` has aborted, `into` is
   * not changed any more, and the reason is thrown.
   */
  async read(position: number, into: Uint8Array, stop?: AbortSignal): Promise<number> {
    let filled = 0;
    for await (const piece of this.stream(position, into.length)) {
      stop?.throwIfAborted();
      into.set(piece, filled);
      filled += piece.length;
    }
    return filled;
  }

  /**
   * Returns `lengthBytes` bytes from `position` on, or all bytes up to the end of the file. They come in pieces; each
   * piece is valid until the next one is requested. If the caller leaves the loop early, only the connection is lost.
   * When a replica fails or hangs, the stream continues with another one. Corrupt replicas are reported to the namenode. When no
   * replica is left, it throws a FailureError (BlockMissingException) that names the file, the block and the replicas.
   * Rather than continue in a file that was replaced or truncated, it throws InvalidPathHandleException.
   */
  stream(position = 0, lengthBytes = Number.MAX_SAFE_INTEGER): AsyncGenerator<Uint8Array, void> {
    const from = Math.max(0, position);
    const pieces = this.storedRange(from, Math.min(this.lengthBytes, position + lengthBytes));
    return this.key === undefined ? pieces : decrypted(pieces, createCipherAtOffset(this.key, from));
  }

  private async *storedRange(from: number, end: number): AsyncGenerator<Uint8Array, void> {
    for (let at = from; at < end;) {
      const block = await this.blocks.at(at);
      if (block === undefined) throw this.missing(at, undefined);
      const to = Math.min(end, block.offset + block.lengthBytes);
      try {
        yield* block.policy === undefined ? this.blockRange(block, at, to) : this.stripedRange(block, at, to);
        at = to;
      } catch (error) {
        if (!(error instanceof FileConverted)) throw error;
        at = error.position;
      }
    }
  }

  /** Like blockRange, for a block group. */
  private async *stripedRange(block: FileBlock, from: number, to: number): AsyncGenerator<Uint8Array, void> {
    const { namenodes, localReplicas, readAheadBytes = READ_AHEAD_BYTES } = this.options;
    const attempts = new Attempts();
    for (let current = block, at = from; at < to;) {
      const corrupt: LocatedBlockProto[] = [];
      let hasOldToken = false;
      const span = this.options.tracer?.active?.child('read block group', SpanKind.CLIENT);
      const reader = this.stripeReader(current, to, span, (replica, problem) => {
        this.record(replica.locs[0]!, problem, attempts);
        if (problem.kind === 'checksum') corrupt.push(replica);
        hasOldToken ||= problem.kind === 'token' && !attempts.hasFreshToken;
      });
      try {
        for await (const piece of readBlockGroupRange(reader, at - block.offset, to - block.offset, readAheadBytes)) {
          at += piece.length;
          attempts.rounds = 0;
          attempts.hasFreshToken = false;
          localReplicas?.countRemote(piece.length);
          yield piece;
        }
      } catch (error) {
        if (!(error instanceof TooFewInternalBlocksError)) throw error;
        span?.end(error.message);
      } finally {
        reader.close();
        span?.end();
        if (corrupt.length > 0) await namenodes.attempt('reportBadBlocks', { blocks: corrupt });
      }
      if (at < to)
        current = await (hasOldToken
          ? this.locateAgain(current, at, attempts)
          : this.anotherRound(current, at, attempts));
    }
  }

  private stripeReader(
    { located, policy, offset }: FileBlock,
    to: number,
    span: Span | undefined,
    onFailure: StripeReaderOptions['onFailure'],
  ): StripeReader {
    const { clientName, verifyChecksum: verify, connections, slowDatanodes, settings, clock } = this.options;
    const readAheadBytes = Math.ceil((this.options.readAheadBytes ?? READ_AHEAD_BYTES) / 2);
    const options = {
      clientName,
      verify,
      readAheadBytes,
      span,
      connections,
      slowDatanodes,
      onFailure,
      clock,
      slowMs: settings.slowInternalBlockMs,
    };
    return new StripeReader(located, policy!, options, to - offset);
  }

  /** The bytes of the file from `from` to `to`. Both are in the same block. */
  private async *blockRange(block: FileBlock, from: number, to: number): AsyncGenerator<Uint8Array, void> {
    const { connections, clock } = this.options;
    const attempts = new Attempts();
    const sizer = new ReadSizer(clock);
    let current = block;
    let at = from;
    connections.readers++;
    try {
      for await (const piece of this.localPieces(block, from, to, attempts)) {
        at += piece.length;
        yield piece;
      }
      while (at < to) {
        if (this.candidates(current, attempts).length === 0) {
          current = await this.anotherRound(current, at, attempts);
          continue;
        }
        const rangeBytes = connections.readers > MANY_READERS ? sizer.next() : to - at;
        const reader = this.hedgedReader(current, at, Math.min(to, at + rangeBytes), attempts);
        try {
          for (let piece = await reader.next(); piece !== undefined; piece = await reader.next()) {
            at += piece.length;
            attempts.rounds = 0;
            attempts.hasFreshToken = false;
            this.options.localReplicas?.countRemote(piece.length);
            yield piece;
          }
        } catch (error) {
          if (!(error instanceof ReplicaReadError)) throw error;
          current = await this.locateAgain(current, at, attempts);
        } finally {
          reader.close();
        }
      }
    } finally {
      connections.readers--;
      await this.reportCorrupt(current, attempts);
    }
  }

  /**
   * Reads the block from a replica in this process, up to the end or the first error. The rest is read from a datanode.
   */
  private async *localPieces(
    { located, offset }: FileBlock,
    from: number,
    to: number,
    attempts: Attempts,
  ): AsyncGenerator<Uint8Array, void> {
    try {
      const pieces = await this.options.localReplicas?.open(located, from - offset, to - from);
      if (pieces !== undefined) yield* pieces;
    } catch (error) {
      attempts.failures.push(`local replica: ${error}`);
    }
  }

  /** The reader throws ReplicaReadError if the block token must be fetched again. */
  private hedgedReader(block: FileBlock, from: number, to: number, attempts: Attempts): HedgedReader {
    const { clientName, verifyChecksum, readAheadBytes = READ_AHEAD_BYTES } = this.options;
    const { connections, slowDatanodes, clock, tracer } = this.options;
    const range = {
      block: block.located,
      offset: from - block.offset,
      lengthBytes: to - from,
      clientName,
      verify: verifyChecksum,
      // During an append, the namenode learns the new stamp only after the datanodes.
      refusesNewerStamp: !attempts.hasFreshToken,
      readAheadBytes,
      span: tracer?.active,
    };
    return new HedgedReader(range, {
      connections,
      slowDatanodes,
      clock,
      candidates: () => this.candidates(block, attempts),
      onFailure: (node, problem) => {
        if (problem.kind === 'token' && !attempts.hasFreshToken) throw problem;
        this.record(node, problem, attempts);
      },
    });
  }

  /** The namenode puts the nearest datanodes first. But a datanode on this host is preferred. */
  private candidates(block: FileBlock, attempts: Attempts): DatanodeInfoProto[] {
    const live = block.located.locs.filter(({ id }) => !attempts.dead.has(id.datanodeUuid));
    const local = live.find(({ id }) => isThisHost(id.ipAddr) || isThisHost(id.hostName));
    return local === undefined ? live : [local, ...live.filter((node) => node !== local)];
  }

  private record(node: DatanodeInfoProto, problem: ReplicaReadError, attempts: Attempts): void {
    attempts.dead.add(node.id.datanodeUuid);
    attempts.failures.push(`${node.id.ipAddr}:${node.id.xferPort}: ${problem.message}`);
    if (problem.kind === 'checksum') attempts.corrupt.set(node.id.datanodeUuid, node);
    else if (problem.kind !== 'absent') attempts.isConclusive = false;
  }

  /**
   * All replicas have failed. After a pause, which gets longer each time (DFSInputStream.chooseDataNode), requests
   * their locations again and tries all of them again, at most dfs.client.max.block.acquire.failures times.
   */
  private async anotherRound(block: FileBlock, at: number, attempts: Attempts): Promise<FileBlock> {
    const { settings, clock, random } = this.options;
    attempts.rounds++;
    // Trying a replica with wrong bytes again would not help.
    const allCorrupt = block.located.locs.length > 0 && attempts.corrupt.size >= block.located.locs.length;
    if (allCorrupt || attempts.rounds >= settings.blockAcquireFailures) throw this.missing(at, block, attempts);
    const window = settings.retryWindowBaseMs;
    const pauseMs = window * (attempts.rounds - 1) + random.below(Math.max(1, window * attempts.rounds));
    await pause(clock, pauseMs);
    attempts.dead.clear();
    for (const uuid of attempts.corrupt.keys()) attempts.dead.add(uuid);
    return this.locateAgain(block, at, attempts);
  }

  /** Gets the locations of the block again, with a new token. */
  private async locateAgain(block: FileBlock, at: number, attempts: Attempts): Promise<FileBlock> {
    attempts.hasFreshToken = true;
    const fresh = await this.blocks.refresh(at);
    if (fresh?.located.b.blockId === block.located.b.blockId) return fresh;
    if (fresh !== undefined) throw new FileConverted(at);
    attempts.isConclusive = false;
    throw this.missing(at, block, attempts);
  }

  private missing(at: number, block: FileBlock | undefined, attempts?: Attempts): FailureError {
    const { path } = this.options;
    if (block === undefined) {
      return refusalError('BlockMissingException', `Could not obtain block at byte ${at} of file ${path}`);
    }
    const { poolId, blockId, generationStamp } = block.located.b;
    const name = `${poolId}:blk_${idToText(blockId)}_${generationStamp}`;
    const replicas = block.located.locs.map(({ id }) => `${id.ipAddr}:${id.xferPort}`).join(', ') || 'none';
    const failures =
      attempts === undefined || attempts.failures.length === 0 ? '' : ` (${attempts.failures.join('; ')})`;
    return new (attempts?.isConclusive ? NoValidReplicaForRangeError : FailureError)(
      failure('BlockMissingException', `Could not obtain block: ${name} file=${path} replicas: ${replicas}${failures}`),
    );
  }

  /**
   * Reports replicas with wrong bytes to the namenode. But if a block has several replicas and all seem wrong, the
   * error is more likely on this machine, so nothing is reported (DFSInputStream.reportCheckSumFailure).
   */
  private async reportCorrupt(block: FileBlock, attempts: Attempts): Promise<void> {
    const { corrupt } = attempts;
    const { locs, storageTypes, storageIDs } = block.located;
    if (corrupt.size === 0 || (locs.length > 1 && corrupt.size >= locs.length)) return;
    const indexes = [...corrupt.keys()].map((uuid) => locs.findIndex(({ id }) => id.datanodeUuid === uuid));
    const known = indexes.filter((index) => index >= 0);
    await this.options.namenodes.attempt('reportBadBlocks', {
      blocks: [
        {
          ...block.located,
          locs: known.map((index) => locs[index]!),
          isCached: known.map(() => false),
          storageTypes: known.map((index) => storageTypes[index]!),
          storageIDs: known.map((index) => storageIDs[index] ?? ''),
        },
      ],
    });
  }
}

async function* decrypted(
  pieces: AsyncIterable<Uint8Array>,
  decrypt: (piece: Uint8Array) => Uint8Array,
): AsyncGenerator<Uint8Array, void> {
  for await (const piece of pieces) yield decrypt(piece);
}
