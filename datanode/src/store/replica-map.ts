import { type BlockId, type GenerationStamp, idHigh, idLow } from '@rfs/base/ids';

const SHARD_BITS = 6;
const SHARD_COUNT = 1 << SHARD_BITS;
const INITIAL_SLOTS = 16;
/** A shard's memory has its sequence number, then three arrays of Float64, then one of Uint8. */
const HEADER_BYTES = 8;
const SLOT_BYTES = 25;

/** A finalized replica as returned by {@link ReplicaMap.find}. The next call overwrites it. */
export interface FoundReplica {
  blockId: BlockId;
  generationStamp: GenerationStamp;
  lengthBytes: number;
  /** The index of the replica's volume. */
  volume: number;
}

/**
 * The finalized replicas of a datanode in typed arrays, with 25 bytes for each slot, linear probing and no tombstones.
 * There are 64 shards, and each grows independently. So no insertion moves more than one 64th of the replicas, and a
 * walk can pause between shards. The shards are in shared memory, where a {@link SharedReplicaMap} reads them.
 */
export class ReplicaMap {
  private readonly shards: Shard[] = [];
  private readonly found: FoundReplica = {
    blockId: 0 as BlockId,
    generationStamp: 0 as GenerationStamp,
    lengthBytes: 0,
    volume: 0,
  };
  private total = 0;
  private changes = 0;

  constructor() {
    for (let i = 0; i < SHARD_COUNT; i++) this.shards.push(new Shard(shardMemory(INITIAL_SLOTS)));
  }

  get size(): number {
    return this.total;
  }

  /** Grows with every change of the map. */
  get changeCount(): number {
    return this.changes;
  }

  /** The number of shards for {@link walk}. */
  get shardCount(): number {
    return SHARD_COUNT;
  }

  /** The replica of a block, valid until the next call; null when there is none. */
  find(blockId: BlockId): FoundReplica | null {
    const hash = hashOf(blockId);
    const shard = this.shards[hash >>> (32 - SHARD_BITS)]!;
    const slot = shard.slotOf(blockId, hash);
    if (slot < 0) return null;
    shard.read(slot, this.found);
    return this.found;
  }

  has(blockId: BlockId): boolean {
    const hash = hashOf(blockId);
    return this.shards[hash >>> (32 - SHARD_BITS)]!.slotOf(blockId, hash) >= 0;
  }

  /**
   * Makes room for this many replicas. PERF: with linear probing, adding replicas to a growing map in the order of a
   * {@link walk} takes quadratic time.
   */
  reserve(replicas: number): void {
    for (let index = 0; index < SHARD_COUNT; index++) this.makeRoom(index, replicas / SHARD_COUNT);
  }

  /** Adds a replica, or replaces the existing one of the block. */
  set(blockId: BlockId, generationStamp: GenerationStamp, lengthBytes: number, volume: number): void {
    this.changes++;
    const hash = hashOf(blockId);
    const index = hash >>> (32 - SHARD_BITS);
    this.makeRoom(index, 1);
    if (this.shards[index]!.set(blockId, hash, generationStamp, lengthBytes, volume)) this.total++;
  }

  /** Returns false when there was no replica. */
  delete(blockId: BlockId): boolean {
    this.changes++;
    const hash = hashOf(blockId);
    const removed = this.shards[hash >>> (32 - SHARD_BITS)]!.delete(blockId, hash);
    if (removed) this.total--;
    return removed;
  }

  /** The memory of the shard that has the block, for {@link SharedReplicaMap.attach}. */
  memoryOf(blockId: BlockId): SharedArrayBuffer {
    return this.shards[hashOf(blockId) >>> (32 - SHARD_BITS)]!.memory;
  }

  /** Calls `visit` for every replica of one shard. `visit` must not keep its argument or change the map. */
  walk(shardIndex: number, visit: (replica: FoundReplica) => void): void {
    const shard = this.shards[shardIndex]!;
    for (let slot = 0; slot < shard.volumes.length; slot++) {
      if (shard.volumes[slot] === 0) continue;
      shard.read(slot, this.found);
      visit(this.found);
    }
  }

  private makeRoom(index: number, additional: number): void {
    const shard = this.shards[index]!;
    let slots = shard.volumes.length;
    while ((shard.used + additional) * 4 > slots * 3) slots *= 2;
    if (slots > shard.volumes.length) this.shards[index] = shard.grown(slots);
  }
}

/**
 * Reads the shards of a {@link ReplicaMap} from another thread. Each shard has a seqlock, so a reader never makes the owner
 * wait, and a reader that dies leaves nothing locked.
 */
export class SharedReplicaMap {
  private readonly shards = new Array<Shard | undefined>(SHARD_COUNT);

  /** @param memory the result of {@link ReplicaMap.memoryOf} for the block */
  attach(blockId: BlockId, memory: SharedArrayBuffer): void {
    this.shards[hashOf(blockId) >>> (32 - SHARD_BITS)] = new Shard(memory);
  }

  /** Undefined if there is no replica, or if its shard is not attached, is being changed or has been replaced. */
  find(blockId: BlockId): FoundReplica | undefined {
    const hash = hashOf(blockId);
    return this.shards[hash >>> (32 - SHARD_BITS)]?.findConcurrently(blockId, hash);
  }
}

function shardMemory(slots: number): SharedArrayBuffer {
  return new SharedArrayBuffer(HEADER_BYTES + slots * SLOT_BYTES);
}

class Shard {
  readonly memory: SharedArrayBuffer;
  /** The index of the volume plus one; 0 marks a free slot. */
  readonly volumes: Uint8Array;
  private readonly ids: Float64Array;
  private readonly stamps: Float64Array;
  private readonly lengths: Float64Array;
  /** The seqlock counter. It is odd during a change, and after a larger shard has replaced this one. */
  private readonly sequence: Int32Array;
  used = 0;

  constructor(memory: SharedArrayBuffer) {
    const slots = (memory.byteLength - HEADER_BYTES) / SLOT_BYTES;
    const start = (array: number): number => HEADER_BYTES + array * slots * Float64Array.BYTES_PER_ELEMENT;
    this.memory = memory;
    this.sequence = new Int32Array(memory, 0, 1);
    this.ids = new Float64Array(memory, start(0), slots);
    this.stamps = new Float64Array(memory, start(1), slots);
    this.lengths = new Float64Array(memory, start(2), slots);
    this.volumes = new Uint8Array(memory, start(3), slots);
  }

  findConcurrently(blockId: BlockId, hash: number): FoundReplica | undefined {
    const before = Atomics.load(this.sequence, 0);
    const slot = (before & 1) === 0 ? this.slotOf(blockId, hash) : -1;
    if (slot < 0) return undefined;
    const found = { blockId, generationStamp: 0 as GenerationStamp, lengthBytes: 0, volume: 0 };
    this.read(slot, found);
    // Unlike an atomic load, a read-modify-write cannot be reordered with the plain reads before it.
    return Atomics.add(this.sequence, 0, 0) === before ? found : undefined;
  }

  slotOf(blockId: number, hash: number): number {
    const mask = this.volumes.length - 1;
    for (let slot = hash & mask; this.volumes[slot] !== 0; slot = (slot + 1) & mask) {
      if (this.ids[slot] === blockId) return slot;
    }
    return -1;
  }

  read(slot: number, into: FoundReplica): void {
    into.blockId = this.ids[slot]! as BlockId;
    into.generationStamp = this.stamps[slot]! as GenerationStamp;
    into.lengthBytes = this.lengths[slot]!;
    into.volume = this.volumes[slot]! - 1;
  }

  /** Returns true when the block is new. */
  set(blockId: number, hash: number, stamp: number, lengthBytes: number, volume: number): boolean {
    const known = this.slotOf(blockId, hash);
    this.advanceSequence();
    this.write(known >= 0 ? known : this.freeSlot(hash), blockId, stamp, lengthBytes, volume);
    this.advanceSequence();
    if (known < 0) this.used++;
    return known < 0;
  }

  delete(blockId: number, hash: number): boolean {
    let hole = this.slotOf(blockId, hash);
    if (hole < 0) return false;
    const mask = this.volumes.length - 1;
    this.advanceSequence();
    // Backward-shift deletion: an entry that may occupy the hole is moved into it, so that no probe stops early.
    for (let next = (hole + 1) & mask; this.volumes[next] !== 0; next = (next + 1) & mask) {
      const home = hashOf(this.ids[next]!) & mask;
      if (((next - home) & mask) < ((next - hole) & mask)) continue;
      this.write(hole, this.ids[next]!, this.stamps[next]!, this.lengths[next]!, this.volumes[next]! - 1);
      hole = next;
    }
    this.volumes[hole] = 0;
    this.advanceSequence();
    this.used--;
    return true;
  }

  /** Returns a copy with more slots, a power of two. This shard must not be used afterwards. */
  grown(slots: number): Shard {
    const { ids, stamps, lengths, volumes } = this;
    const larger = new Shard(shardMemory(slots));
    for (let old = 0; old < volumes.length; old++) {
      if (volumes[old] === 0) continue;
      larger.write(larger.freeSlot(hashOf(ids[old]!)), ids[old]!, stamps[old]!, lengths[old]!, volumes[old]! - 1);
    }
    larger.used = this.used;
    this.advanceSequence();
    return larger;
  }

  private advanceSequence(): void {
    Atomics.add(this.sequence, 0, 1);
  }

  private freeSlot(hash: number): number {
    const mask = this.volumes.length - 1;
    let slot = hash & mask;
    while (this.volumes[slot] !== 0) slot = (slot + 1) & mask;
    return slot;
  }

  private write(slot: number, blockId: number, stamp: number, lengthBytes: number, volume: number): void {
    this.ids[slot] = blockId;
    this.stamps[slot] = stamp;
    this.lengths[slot] = lengthBytes;
    this.volumes[slot] = volume + 1;
  }
}

/** An unsigned 32-bit hash. Its high bits select the shard, its low bits the slot. */
function hashOf(blockId: number): number {
  let hash = (idLow(blockId) ^ Math.imul(idHigh(blockId), 0x9e3779b1)) | 0;
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}
