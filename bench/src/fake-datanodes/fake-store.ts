import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { type FoundReplica, ReplicaMap, type ReplicaStore, type Volume } from '@rfs/datanode/store';
import type { BlockProto } from '@rfs/protocol/messages';

const DEFAULT_CAPACITY_BYTES = 2 ** 50;
const NO_MARKERS = new Map();

export interface FakeReplicaStoreOptions {
  /** The number of disks; one by default. */
  readonly disks?: number;
  /** The size of all disks together, and how much of it is used at the start. */
  readonly capacityBytes?: number;
  readonly usedBytes?: number;
  /** Enumerates initial replicas that take no memory. They appear only in full reports. */
  readonly computeReplicas?: (visit: (blockId: number, stamp: number, lengthBytes: number) => void) => void;
}

/** The members of a replica store that the reporting code uses. */
type ReportedStore = Pick<
  ReplicaStore,
  | 'volumes'
  | 'hasUnverifiedVolumes'
  | 'finalizedCount'
  | 'finalizedShardCount'
  | 'walkFinalized'
  | 'view'
  | 'openReplica'
  | 'openReplicas'
>;

/** Finalized replicas without files or digests, on disks that fill evenly. */
export class FakeReplicaStore implements ReportedStore {
  readonly volumes: Volume[];
  readonly hasUnverifiedVolumes = false;
  private readonly map = new ReplicaMap();
  private readonly computeReplicas: FakeReplicaStoreOptions['computeReplicas'];
  /** The computed replicas that have been deleted. */
  private readonly deleted = new Set<number>();
  private usedBytes: number;

  constructor(
    uuid: string,
    { disks = 1, capacityBytes = DEFAULT_CAPACITY_BYTES, usedBytes = 0, computeReplicas }: FakeReplicaStoreOptions,
  ) {
    this.usedBytes = usedBytes;
    this.computeReplicas = computeReplicas;
    const usedPerDisk = (): number => Math.floor(this.usedBytes / disks);
    this.volumes = Array.from({ length: disks }, (_, index) =>
      fakeVolume(`DS-${index}-${uuid}`, index, Math.floor(capacityBytes / disks), usedPerDisk),
    );
  }

  get finalizedCount(): number {
    return this.map.size;
  }

  /** A report yields to the event loop after each shard, which would be slow with thousands of datanodes in one process. */
  get finalizedShardCount(): number {
    return this.map.size > 100_000 ? this.map.shardCount : 1;
  }

  walkFinalized(shard: number, visit: (replica: FoundReplica) => void): void {
    for (let at = shard; at < this.map.shardCount; at += this.finalizedShardCount) this.map.walk(at, visit);
    if (shard > 0) return;
    this.computeReplicas?.((blockId, generationStamp, lengthBytes) => {
      if (this.deleted.size > 0 && this.deleted.has(blockId)) return;
      visit({ blockId, generationStamp, lengthBytes, volume: this.volumeOf(blockId).index } as FoundReplica);
    });
  }

  blockIds(): number[] {
    const ids: number[] = [];
    for (let shard = 0; shard < this.finalizedShardCount; shard++)
      this.walkFinalized(shard, ({ blockId }) => ids.push(blockId));
    return ids;
  }

  view(blockId: BlockId): ReturnType<ReplicaStore['view']> {
    const found = this.map.find(blockId);
    if (!found) return null;
    const { lengthBytes } = found;
    return {
      ...found,
      state: 'FINALIZED',
      onDiskBytes: lengthBytes,
      visibleBytes: lengthBytes,
      volume: this.volumeOf(blockId),
    };
  }

  openReplica(): undefined {}

  openReplicas(): ReturnType<ReplicaStore['openReplicas']> {
    return new Map().values();
  }

  /** The IDs of block groups are 16 apart. */
  volumeOf(blockId: number): Volume {
    return this.volumes[Math.abs(blockId + Math.floor(blockId / 16)) % this.volumes.length]!;
  }

  /** Adds a replica without reporting it. */
  add({ blockId, genStamp, numBytes = 0 }: BlockProto): void {
    this.map.set(blockId as BlockId, genStamp as GenerationStamp, numBytes, this.volumeOf(blockId).index);
    this.usedBytes += numBytes;
  }

  delete(blockId: number): void {
    this.usedBytes -= this.map.find(blockId as BlockId)?.lengthBytes ?? 0;
    this.map.delete(blockId as BlockId);
    if (this.computeReplicas !== undefined) this.deleted.add(blockId);
  }
}

function fakeVolume(storageId: string, index: number, capacityBytes: number, usedBytes: () => number): Volume {
  const volume: { [Key in keyof Volume]?: Partial<Volume[Key]> } = {
    storageId,
    index,
    capacityBytes,
    storageType: 'DISK',
    failure: null,
    foreignBytes: 0,
    savings: { compressionBytes: 0, sharingBytes: 0 },
    catalog: { hasReplicas: () => false },
    damaged: { blocks: NO_MARKERS },
    refreshSpace: async () => {},
    get usedBytes() {
      return usedBytes();
    },
    get availableBytes() {
      return Math.max(0, capacityBytes - usedBytes());
    },
  };
  return volume as Volume;
}
