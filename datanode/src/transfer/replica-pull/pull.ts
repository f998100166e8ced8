import { chunkCount } from '@rfs/base/checksum';
import type { BaseHeaderProto, DatanodeIDProto, RfsMerkleNodesProto, RfsPullProto } from '@rfs/protocol/messages';
import {
  ABANDONED,
  BACKGROUND_IO_CLIENT,
  type Block,
  type ChecksumFormat,
  checksumsOf,
  type StorageType,
} from '../../store/index.js';
import { blockFromProto, checksumFormatFromProto, storageTypeFromProto } from '../proto-conversions.js';
import type { PipelineReplicaWriter, ReplicaInPipeline } from '../receiving/replica-in-pipeline.js';
import { roundDownToChunks } from '../sending/block-sender.js';
import type { DataTransferDeps } from '../service.js';
import { requestMerkleNodes } from './merkle-operation.js';
import { type ChunkRange, differingChunks } from './merkle-tree.js';
import { RepairBaseReplica } from './repair-base-replica.js';
import { ReplicaPullSourceSelector } from './sources.js';

/** The maximum size of one range request. */
const PIECE_BYTES = 1024 * 1024;
/** The number of ranges that are in flight or buffered. They are written in order, as the digest requires. */
const PIECES_AHEAD = 8;

/** What a pull has done so far. */
export interface ReplicaPullProgress {
  /** Bytes of the block that came from other datanodes, and from the old replica. */
  fetchedBytes: number;
  reusedBytes: number;
  /** The number of source datanodes that were abandoned because they were slow or failed. */
  abandonedSources: number;
}

/** A range of the block, and whether the old replica has it. */
interface Piece {
  readonly startBytes: number;
  readonly endBytes: number;
  readonly isHere: boolean;
}

/**
 * Builds a replica in `tmp` from ranges fetched from the datanodes that store the block, and from the matching ranges
 * of the local old replica. The result replaces the old replica only if it has the digest that a source has recorded.
 */
export class ReplicaPull implements PipelineReplicaWriter {
  readonly client = BACKGROUND_IO_CLIENT;
  readonly block: Block;
  readonly progress: ReplicaPullProgress = { fetchedBytes: 0, reusedBytes: 0, abandonedSources: 0 };
  private readonly service: DataTransferDeps;
  private readonly header: BaseHeaderProto;
  private readonly storageType: StorageType;
  private readonly stopped = new AbortController();
  /** The source datanodes, tracked separately for tree and range requests because their latencies differ. */
  private readonly trees: ReplicaPullSourceSelector<DatanodeIDProto>;
  private readonly ranges: ReplicaPullSourceSelector<DatanodeIDProto>;
  private copy: ReplicaInPipeline | undefined;

  constructor(service: DataTransferDeps, { block, sources, storageType }: RfsPullProto) {
    const nodes = sources.datanodes.map(({ id }) => id);
    this.service = service;
    this.block = blockFromProto(block);
    this.header = { block, token: service.access.readToken(this.block) };
    this.storageType = storageTypeFromProto(storageType);
    this.trees = new ReplicaPullSourceSelector(nodes, service.clock, this.stopped.signal);
    this.ranges = new ReplicaPullSourceSelector(nodes, service.clock, this.stopped.signal);
  }

  /** Resolves when the replica is finalized. After a rejection, the old replica is no worse than before. */
  async run(): Promise<void> {
    const { main, readers, writes, settings } = this.service;
    const { block } = this;
    const old = await RepairBaseReplica.open(readers, block);
    try {
      const { checksum, digest } = await this.requestNodes(0, 0);
      const format = checksumFormatFromProto(checksum);
      if (format === null) throw new Error(`unknown checksum type ${checksum.type}`);
      const present = await main.call('view', block);
      const hasSameStamp = present?.generationStamp === block.generationStamp;
      // A replica that a power loss has shortened may have the digest of its remainder.
      if (hasSameStamp && present.lengthBytes >= block.lengthBytes) await this.checkOwnDigest(digest);
      const pieces = await this.compare(old, format);
      const kind = hasSameStamp ? 'createRepair' : 'createTemporary';
      const copy = await writes.open(
        { kind, block, storageType: this.storageType, format },
        this,
        settings.dropsBehindWrites,
      );
      const { writer } = copy;
      for await (const bytes of this.readInOrder(pieces, old)) {
        this.stopped.signal.throwIfAborted();
        if (writer.lengthBytes % format.bytesPerChecksum !== 0) throw new Error('a packet has ended inside a chunk');
        writer.append(bytes, checksumsOf(format, bytes));
        await writer.drained();
      }
      this.stopped.signal.throwIfAborted();
      await copy.endWrite({ kind: hasSameStamp ? 'repaired' : 'finalized', confirms: present !== null }, digest);
    } finally {
      this.progress.abandonedSources = this.ranges.leftCount;
      await this.stop();
      await old?.close();
    }
  }

  opened(copy: ReplicaInPipeline): void {
    this.copy = copy;
  }

  written(): void {
    // `run` waits until the writer has drained.
  }

  failed(error: Error): void {
    this.copy!.diskFailed(error);
    this.stopped.abort(error);
  }

  /** Aborts `run`. Resolves when all writes have stopped. */
  async stop(): Promise<void> {
    this.stopped.abort(new Error('the pull was stopped'));
    await this.copy?.endWrite(ABANDONED);
  }

  /** If the two datanodes have recorded different digests, it is unknown whose replica is the wrong one. */
  private async checkOwnDigest(digest: Uint8Array): Promise<void> {
    const own = await this.service.main.call('digestOf', this.block);
    if (own !== null && Buffer.compare(own, digest) !== 0)
      throw new Error('the source datanode has recorded a different digest');
  }

  private async compare(old: RepairBaseReplica | null, format: ChecksumFormat): Promise<Iterable<Piece>> {
    const { lengthBytes } = this.block;
    const chunks = chunkCount(lengthBytes, format.bytesPerChecksum);
    const theirs = async (level: number, parent: number) => (await this.requestNodes(level, parent)).nodes;
    const missing = old ? await differingChunks(old.tree(format), theirs, chunks) : [{ first: 0, end: chunks }];
    return piecesOf(missing, format, lengthBytes);
  }

  private requestNodes(level: number, parent: number): Promise<RfsMerkleNodesProto> {
    const request = { header: this.header, level, parent };
    return this.trees.request((datanode, signal) => requestMerkleNodes(this.service, datanode, request, signal));
  }

  private async *readInOrder(pieces: Iterable<Piece>, old: RepairBaseReplica | null): AsyncGenerator<Uint8Array> {
    const ahead: Promise<Uint8Array[]>[] = [];
    try {
      for (const piece of pieces) {
        const reading = this.read(piece, old);
        reading.catch((error) => this.stopped.abort(error));
        ahead.push(reading);
        if (ahead.length === PIECES_AHEAD) yield* await ahead.shift()!;
      }
      while (ahead.length > 0) yield* await ahead.shift()!;
    } finally {
      // The old replica must not be closed while it is read.
      await Promise.allSettled(ahead);
    }
  }

  private async read({ startBytes, endBytes, isHere }: Piece, old: RepairBaseReplica | null): Promise<Uint8Array[]> {
    if (!isHere) {
      try {
        const packets = await this.ranges.request((datanode, signal) =>
          this.service.internalBlocks.readRange(datanode, this.header, startBytes, endBytes - startBytes, signal),
        );
        this.progress.fetchedBytes += endBytes - startBytes;
        return packets;
      } catch (error) {
        // The range may differ only because the source's checksums are damaged. The digest is checked at the end.
        if (old === null || old.lengthBytes < endBytes) throw error;
      }
    }
    this.progress.reusedBytes += endBytes - startBytes;
    return [await old!.read(startBytes, endBytes)];
  }
}

/** Splits the block into ranges that are each either entirely missing or entirely present locally. */
function* piecesOf(missing: readonly ChunkRange[], format: ChecksumFormat, lengthBytes: number): Generator<Piece> {
  const pieceBytes = roundDownToChunks(PIECE_BYTES, format);
  const borders = missing.flatMap(({ first, end }) => [first, end]).map((chunk) => chunk * format.bytesPerChecksum);
  let startBytes = 0;
  for (const [index, border] of [...borders, lengthBytes].entries()) {
    while (startBytes < Math.min(border, lengthBytes)) {
      const endBytes = Math.min(startBytes + pieceBytes, border, lengthBytes);
      yield { startBytes, endBytes, isHere: index % 2 === 0 };
      startBytes = endBytes;
    }
  }
}
