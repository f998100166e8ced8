import { assert } from '@rfs/base/assert';
import { ByteReader, ByteWriter, MalformedBytes } from '@rfs/base/bytes';
import type { BlockId, GenerationStamp, InodeId } from '@rfs/base/ids';
import { ReportBucketHashes } from '@rfs/protocol/block-reports';
import { decodeRedundancy, encodeRedundancy } from '../namespace/index.js';
import type { BlockMapUpdater } from './block-map-updater.js';
import { type BlockMap, UNUSABLE_REPLICA_MASK } from './map/block-map.js';
import type { BlockMapReplicaUpdater } from './map/replica-updater.js';
import type { NamenodeStatus } from './namenode-status.js';
import { SavedLocationEncoder, type SavedReplicaLocations } from './reports/saved-locations.js';
import { BlockState } from './types.js';

/** The first byte of a record (docs/contributing/formats/journal.md#saved-block-map). */
const Kind = { BEGIN: 1, BLOCKS: 2, STORAGES: 3, END: 4 } as const;
/** A record ends after the entry with which it reaches this size. */
const RECORD_BYTES = 1 << 20;
/** The usual size of a saved location. */
const LOCATION_BYTES = 3;
const NOWHERE: readonly never[] = [];

interface Deps {
  readonly status: NamenodeStatus;
  readonly map: BlockMap;
  readonly replicas: BlockMapReplicaUpdater;
  readonly saved: SavedReplicaLocations;
  readonly updater: BlockMapUpdater;
}

/**
 * Converts the complete blocks and their locations to records, and back. Of the other blocks only the files are saved,
 * because the store has their pipelines and recoveries.
 */
export class BlockMapSerializer {
  private readonly deps: Deps;
  private openFiles: InodeId[] | undefined;

  constructor(deps: Deps) {
    this.deps = deps;
  }

  /** False while the map is incomplete or in doubt, or has blocks that another nameservice manages. */
  get canEncode(): boolean {
    const { status, map } = this.deps;
    return (
      !status.rebuilding &&
      !status.suspendsDeletions &&
      map.importedCount === 0 &&
      status.federation?.isEvicting !== true
    );
  }

  /**
   * Each record is valid until the next one is requested. The block manager must not be used meanwhile.
   * @param hasAllStorages see `SavedReplicaLocations.hasAllStorages`
   */
  *encode(hasAllStorages: boolean): Generator<Uint8Array> {
    const { map, replicas } = this.deps;
    const writer = new ByteWriter();
    const record = (kind: number, write: () => void): Uint8Array => {
      writer.reset();
      writer.uint8(kind);
      write();
      return writer.written();
    };
    yield record(Kind.BEGIN, () => {
      writer.varint32(replicas.rangeBits);
      writer.varint64(map.count(BlockState.COMPLETE));
      writer.uint8(Number(hasAllStorages));
    });
    const locations = Array.from(map.table.owners, (_, index) => {
      const count = map.table.get(index)?.replicaCount;
      return count ? new SavedLocationEncoder(LOCATION_BYTES * count) : undefined;
    });
    const next = { slot: 0, position: 0, storage: 0 };
    while (next.slot < map.highSlot) {
      yield record(Kind.BLOCKS, () => {
        for (; next.slot < map.highSlot && writer.offset < RECORD_BYTES; next.slot++) {
          if (map.stateOf(next.slot) === BlockState.COMPLETE)
            this.encodeBlock(next.slot, next.position++, writer, locations);
        }
      });
    }
    while (next.storage < locations.length) {
      yield record(Kind.STORAGES, () => {
        for (; next.storage < locations.length && writer.offset < RECORD_BYTES; next.storage++) {
          const [storage, list] = [map.table.get(next.storage), locations[next.storage]];
          if (storage?.buckets === undefined || list === undefined) continue;
          writer.string(storage.id);
          writer.delimited(storage.buckets.hashes.encode());
          writer.delimited(list.written());
        }
      });
    }
    yield record(Kind.END, () => {
      for (const slot of map.open.keys()) writer.varint64(map.inodeOf(slot));
    });
  }

  /**
   * Fills a new block map. Throws MalformedBytes, or the error of `records`; the map is then empty again.
   * @param records must not be changed afterwards
   */
  decode(records: Iterable<Uint8Array>): void {
    assert(this.deps.map.highSlot === 0, 'a saved block map is loaded into a used one');
    try {
      for (const record of records) this.decodeRecord(new ByteReader(record));
      if (this.openFiles === undefined) throw new MalformedBytes('the last record is missing');
    } catch (error) {
      this.openFiles = undefined;
      this.deps.updater.forget(Number.POSITIVE_INFINITY);
      throw error;
    }
  }

  /** Returns, once after `decode`, the files whose blocks must still be read from the store. Otherwise undefined. */
  takeOpenFiles(): InodeId[] | undefined {
    const { openFiles } = this;
    this.openFiles = undefined;
    return openFiles;
  }

  private encodeBlock(
    slot: number,
    position: number,
    writer: ByteWriter,
    locations: (SavedLocationEncoder | undefined)[],
  ): void {
    const { map } = this.deps;
    writer.zigzagId(map.idOf(slot));
    writer.varint64(map.inodeOf(slot));
    writer.varint64(map.stampOf(slot));
    writer.varint64(map.lengthOf(slot));
    encodeRedundancy(writer, map.redundancyOf(slot));
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      if ((map.flagsAt(slot, ref) & UNUSABLE_REPLICA_MASK) !== 0) continue;
      locations[map.storageAt(slot, ref)]?.add(position, map.blockIndexAt(slot, ref));
    }
  }

  private decodeRecord(reader: ByteReader): void {
    const { map, replicas, saved } = this.deps;
    switch (reader.uint8()) {
      case Kind.BEGIN:
        if (reader.varint32() !== replicas.rangeBits) throw new MalformedBytes('the buckets have another size');
        saved.begin(reader.varint64(), reader.uint8() === 1);
        map.reserve(saved.blockCount);
        return;
      case Kind.BLOCKS:
        while (reader.remaining > 0) this.decodeBlock(reader);
        return;
      case Kind.STORAGES:
        while (reader.remaining > 0) {
          const id = reader.utf8(reader.varint32());
          const hashes = ReportBucketHashes.decode(reader.bytes(reader.varint32()));
          if (hashes === undefined) throw new MalformedBytes(`the hashes of ${id} are malformed`);
          saved.addStorage(id, { hashes, replicas: reader.bytes(reader.varint32()) });
        }
        return;
      case Kind.END:
        if (map.size !== saved.blockCount)
          throw new MalformedBytes(`${map.size} of ${saved.blockCount} blocks are present`);
        this.openFiles = [];
        while (reader.remaining > 0) this.openFiles.push(reader.varint64() as InodeId);
        return;
      default:
        throw new MalformedBytes('a record has an unknown kind');
    }
  }

  private decodeBlock(reader: ByteReader): void {
    const id = reader.zigzagId() as BlockId;
    const inode = reader.varint64() as InodeId;
    const stamp = reader.varint64() as GenerationStamp;
    const lengthBytes = reader.varint64();
    this.deps.updater.restore(id, inode, stamp, lengthBytes, decodeRedundancy(reader), BlockState.COMPLETE, NOWHERE);
  }
}
