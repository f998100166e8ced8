import { ByteWriter } from '@rfs/base/bytes';
import type { BlockId } from '@rfs/base/ids';
import type { RfsReplicaDigestsProto } from '@rfs/protocol/messages';
import { type CatalogRecord, type ReplicaStore, SUBDIR_COUNT, type Volume } from '../store/index.js';

/** A heartbeat has at most this many records plus those of one directory: some hundred kilobytes. */
const PART_RECORDS = 4000;
/** How many bytes of a digest a namenode keeps. */
const PRINT_BYTES = 8;

/**
 * Sends the digests of its replicas to one namenode, some with each heartbeat, so that no heartbeat and no full report
 * takes longer. Starts again after each full report, because a namenode ignores digests of replicas that it does not
 * know yet.
 */
export class DigestReporter {
  private readonly store: () => ReplicaStore | null;
  private readonly isWanted: (blockId: BlockId) => boolean;
  private volume = 0;
  private subdir = 0;
  private active = false;
  /** True when another round must follow this one. */
  private again = false;
  private part: RfsReplicaDigestsProto[] = [];
  private reading: Promise<void> | null = null;

  /** @param isWanted returns true for the replicas that the namenode gets */
  constructor(store: () => ReplicaStore | null, isWanted: (blockId: BlockId) => boolean) {
    this.store = store;
    this.isWanted = isWanted;
  }

  begin(): void {
    this.again = this.active;
    if (this.again) return;
    this.volume = 0;
    this.subdir = 0;
    this.active = true;
    this.readOn();
  }

  /** The digests for the next heartbeat. */
  get next(): RfsReplicaDigestsProto[] {
    return this.part;
  }

  /** The namenode has received these digests. */
  sent(part: readonly RfsReplicaDigestsProto[]): void {
    if (part.length === 0 || part !== this.part) return;
    this.part = [];
    this.readOn();
  }

  /** Resolves when no read is running any more. */
  async stop(): Promise<void> {
    this.active = false;
    await this.reading;
  }

  private readOn(): void {
    const store = this.store();
    if (store === null || !this.active || this.part.length > 0) return;
    this.reading ??= this.read(store).finally(() => {
      this.reading = null;
    });
  }

  private async read(store: ReplicaStore): Promise<void> {
    const part = new Part();
    while (this.active && part.count < PART_RECORDS) {
      const volume = store.volumes[this.volume];
      if (volume === undefined) {
        this.active = this.again;
        this.again = false;
        this.volume = 0;
        break;
      }
      if (volume.failure !== null || this.subdir === SUBDIR_COUNT) {
        // A message may have digests of only one volume.
        if (part.count > 0) break;
        this.volume++;
        this.subdir = 0;
        continue;
      }
      const subdir = this.subdir++;
      part.volume = volume;
      try {
        const records = await volume.catalog.load(subdir);
        part.add(
          store,
          records.filter(({ blockId }) => this.isWanted(blockId)),
        );
      } catch (error) {
        store.diskError(volume, error as Error);
        this.volume++;
        this.subdir = 0;
      }
    }
    this.part = part.protos();
    // When a round ends, the next one may begin at once.
    if (this.part.length === 0 && this.active) await this.read(store);
  }
}

class Part {
  count = 0;
  volume: Volume | null = null;
  private readonly writer = new ByteWriter(4096);

  /** Adds the newest record of each existing replica. */
  add(store: ReplicaStore, records: readonly CatalogRecord[]): void {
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
      this.writer.bytes(digest.subarray(0, PRINT_BYTES));
      this.count++;
    }
  }

  protos(): RfsReplicaDigestsProto[] {
    if (this.volume === null || this.count === 0) return [];
    return [{ storageUuid: this.volume.storageId, count: this.count, entries: this.writer.copy() }];
  }
}
