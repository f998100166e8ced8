import { ByteWriter } from '@rfs/base/bytes';
import type { BlockId } from '@rfs/base/ids';
import type { RfsReplicaDigestsProto } from '@rfs/protocol/messages';
import { type DigestCatalogRecord, type ReplicaStore, SUBDIR_COUNT, type Volume } from '../store/index.js';

/** A heartbeat has at most this many records plus those of one directory: some hundred kilobytes. */
const RECORDS_PER_HEARTBEAT = 4000;
/** The number of leading bytes of a digest that a namenode stores as its fingerprint. */
const FINGERPRINT_BYTES = 8;

/**
 * Sends the digests of the datanode's replicas to one namenode, one batch per heartbeat, so that neither heartbeats nor
 * full reports are delayed. Restarts after a full report, because a namenode ignores the digests of unknown
 * replicas.
 */
export class DigestReporter {
  private readonly store: () => ReplicaStore | null;
  private readonly isWanted: (blockId: BlockId) => boolean;
  private volume = 0;
  private subdir = 0;
  private active = false;
  private hasBegun = false;
  /** True when another round must follow this one. */
  private shouldRepeat = false;
  private chunk: RfsReplicaDigestsProto[] = [];
  private reading: Promise<void> | null = null;

  /** @param isWanted returns true for the replicas that are reported to the namenode */
  constructor(store: () => ReplicaStore | null, isWanted: (blockId: BlockId) => boolean) {
    this.store = store;
    this.isWanted = isWanted;
  }

  /**
   * @param hasDigests true if the namenode has a digest for each replica. The first round runs even then, because files
   * may have been replaced while the datanode was stopped
   */
  begin(hasDigests: boolean): void {
    if (hasDigests && this.hasBegun) return;
    this.hasBegun = true;
    this.shouldRepeat = this.active;
    if (this.shouldRepeat) return;
    this.volume = 0;
    this.subdir = 0;
    this.active = true;
    this.readOn();
  }

  /** The digests for the next heartbeat. */
  get next(): RfsReplicaDigestsProto[] {
    return this.chunk;
  }

  /** Records that the namenode has received a batch, and starts to read the next one. */
  sent(chunk: readonly RfsReplicaDigestsProto[]): void {
    if (chunk.length === 0 || chunk !== this.chunk) return;
    this.chunk = [];
    this.readOn();
  }

  /** Resolves when no read is running any more. */
  async stop(): Promise<void> {
    this.active = false;
    await this.reading;
  }

  private readOn(): void {
    const store = this.store();
    if (store === null || !this.active || this.chunk.length > 0) return;
    this.reading ??= this.read(store).finally(() => {
      this.reading = null;
      // When a round ends, the next one may begin at once.
      this.readOn();
    });
  }

  private async read(store: ReplicaStore): Promise<void> {
    const chunk = new Chunk();
    while (this.active && chunk.count < RECORDS_PER_HEARTBEAT) {
      const volume = store.volumes[this.volume];
      if (volume === undefined) {
        this.active = this.shouldRepeat;
        this.shouldRepeat = false;
        this.volume = 0;
        break;
      }
      if (volume.failure !== null || this.subdir === SUBDIR_COUNT) {
        // A message may have digests of only one volume.
        if (chunk.count > 0) break;
        this.volume++;
        this.subdir = 0;
        continue;
      }
      const subdir = this.subdir++;
      if (!volume.catalog.hasReplicas(subdir)) continue;
      chunk.volume = volume;
      try {
        const records = await volume.catalog.load(subdir);
        chunk.add(
          store,
          records.filter(({ blockId }) => this.isWanted(blockId)),
        );
      } catch (error) {
        store.diskError(volume, error as Error);
        this.volume++;
        this.subdir = 0;
      }
    }
    this.chunk = chunk.protos();
  }
}

class Chunk {
  count = 0;
  volume: Volume | null = null;
  private readonly writer = new ByteWriter(4096);

  /** Adds the newest record of each existing replica. */
  add(store: ReplicaStore, records: readonly DigestCatalogRecord[]): void {
    const seen = new Set<BlockId>();
    for (let i = records.length - 1; i >= 0; i--) {
      const { blockId, lengthBytes, generationStamp, digest } = records[i]!;
      const view = store.view(blockId);
      if (view?.state !== 'FINALIZED' || view.volume !== this.volume || seen.has(blockId)) continue;
      if (view.generationStamp !== generationStamp || view.lengthBytes !== lengthBytes) continue;
      seen.add(blockId);
      this.writer.zigzagId(blockId);
      this.writer.varint64(lengthBytes);
      this.writer.varint64(generationStamp);
      this.writer.bytes(digest.subarray(0, FINGERPRINT_BYTES));
      this.count++;
    }
  }

  protos(): RfsReplicaDigestsProto[] {
    if (this.volume === null || this.count === 0) return [];
    return [{ storageUuid: this.volume.storageId, count: this.count, entries: this.writer.copy() }];
  }
}
