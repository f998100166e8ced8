import { ByteReader, ByteWriter, MalformedBytes } from '@rfs/base/bytes';
import { IdToIntMap } from '@rfs/base/collections';
import type { BlockId } from '@rfs/base/ids';
import { type ReportBucketHashes, type ReportBucketSet, reportBucketOf } from '@rfs/protocol/block-reports';
import { internalBlockId, isStripedId, MAX_INTERNAL_BLOCKS } from '@rfs/protocol/erasure-coding';
import { BlockMap } from '../map/block-map.js';
import { MAX_IDS_PER_LOOKUP } from '../map/id-index.js';
import { BlockState, ReplicaState } from '../types.js';
import type { BlockReportEntries } from './report-cursor.js';

/** What the block map knew about a storage at the last stop. */
export interface SavedBlockMapStorage {
  readonly hashes: ReportBucketHashes;
  /** The output of a SavedLocationEncoder. It has all replicas of each bucket whose hash can match. */
  readonly replicas: Uint8Array;
}

/** Encodes the replicas of one storage. */
export class SavedLocationEncoder extends ByteWriter {
  private position = 0;

  /** `position` is that of the block in the saved map, and must not decrease. It becomes the block's slot. */
  add(position: number, blockIndex: number): void {
    this.varint64((position - this.position) * MAX_INTERNAL_BLOCKS + blockIndex);
    this.position = position;
  }
}

/** Reads at most `most` replicas, and the slots of their blocks. Returns their number, which is 0 at the end. */
export type SavedReplicaReader = (into: BlockReportEntries, slots: Int32Array, most: number) => number;

/**
 * The locations from a saved block map. They stay outside the map, so they count for nothing. When a storage reports
 * the saved hash of a bucket, the saved replicas of that bucket are processed as if the storage had listed them.
 */
export class SavedReplicaLocations {
  private readonly awaited = new Map<string, SavedBlockMapStorage>();
  /** The storages that have not reported yet, by id. */
  readonly storages: ReadonlyMap<string, SavedBlockMapStorage> = this.awaited;
  /** The saved blocks were loaded into the slots below this one. */
  blockCount = 0;
  /** False if the map was saved in the startup safe mode, when it may have lacked storages. */
  private hasAllStorages = false;
  /** True once the reports of all storages from before the stop have been processed. */
  haveAllReported = false;
  private readonly map: BlockMap;
  private readonly rangeBits: number;
  private readonly blockIndices = new Uint8Array(MAX_IDS_PER_LOOKUP);
  /** The saved versions of the blocks that the log has changed or removed since, and their slots by saved slot. */
  private former: { readonly map: BlockMap; readonly slots: IdToIntMap } | undefined;

  constructor(map: BlockMap, rangeBits: number) {
    this.map = map;
    this.rangeBits = rangeBits;
  }

  /** Called before the blocks of a saved map are loaded. */
  begin(blockCount: number, hasAllStorages: boolean): void {
    this.blockCount = blockCount;
    this.hasAllStorages = hasAllStorages;
  }

  addStorage(id: string, storage: SavedBlockMapStorage): void {
    this.awaited.set(id, storage);
  }

  storageReported(id: string): void {
    this.awaited.delete(id);
  }

  /** Must be called before a block is removed, or its stamp or length changes. */
  preserve(slot: number): void {
    if (slot >= this.blockCount || this.former?.slots.has(slot)) return;
    const { map } = this;
    const { id, stamp, lengthBytes } = map.blockOf(slot);
    this.former ??= { map: new BlockMap(), slots: new IdToIntMap() };
    const copy = this.former.map.insert(
      id,
      map.inodeOf(slot),
      stamp,
      lengthBytes,
      map.redundancyOf(slot),
      BlockState.COMPLETE,
    );
    this.former.slots.set(slot, copy);
  }

  /** Like `clear`, when no more reports are awaited. */
  release(): void {
    const haveAllReported = this.hasAllStorages && this.awaited.size === 0;
    this.clear();
    this.haveAllReported = haveAllReported;
  }

  /** Frees the memory. No reader may be used afterwards. */
  clear(): void {
    this.awaited.clear();
    this.blockCount = 0;
    this.haveAllReported = false;
    this.former = undefined;
  }

  /** Reads the saved replicas of a storage. Those in the `listed` buckets get the id NaN. */
  readerOf({ replicas }: SavedBlockMapStorage, listed: ReportBucketSet): SavedReplicaReader {
    const reader = new ByteReader(replicas);
    let position = 0;
    return (into, slots, most) => {
      const limit = Math.min(most, MAX_IDS_PER_LOOKUP);
      let count = 0;
      for (; count < limit && reader.remaining > 0; count++) {
        const step = reader.varint64();
        position += Math.floor(step / MAX_INTERNAL_BLOCKS);
        slots[count] = position;
        this.blockIndices[count] = step & (MAX_INTERNAL_BLOCKS - 1);
      }
      if (count > 0 && position >= this.blockCount) throw new MalformedBytes('a saved location has no block');
      this.describe(slots, count, listed, into);
      return count;
    };
  }

  /** Fills the entries with the replicas as they were saved, and replaces the saved slots by the present ones, or -1. */
  private describe(slots: Int32Array, count: number, listed: ReportBucketSet, into: BlockReportEntries): void {
    const { map, former, rangeBits } = this;
    const { ids } = into;
    const hasListed = !listed.isEmpty;
    map.readAll(slots, count, ids, into.stamps, into.lengths);
    into.states.fill(ReplicaState.FINALIZED);
    for (let at = 0; at < count; at++) {
      const slot = slots[at]!;
      if (former?.slots.has(slot)) {
        const copy = former.slots.get(slot);
        this.describeOne(former.map, copy, into, at);
        slots[at] = map.slotOf(former.map.idOf(copy));
      } else if (isStripedId(ids[at] as BlockId)) this.describeOne(map, slot, into, at);
      if (hasListed && listed.has(reportBucketOf(ids[at]!, rangeBits))) ids[at] = Number.NaN;
    }
  }

  private describeOne(map: BlockMap, slot: number, into: BlockReportEntries, at: number): void {
    const blockIndex = this.blockIndices[at]!;
    into.ids[at] = internalBlockId(map.idOf(slot), blockIndex);
    into.stamps[at] = map.stampOf(slot);
    into.lengths[at] = map.internalLength(slot, blockIndex);
  }
}
