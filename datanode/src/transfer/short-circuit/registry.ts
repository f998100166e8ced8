import { endianness } from 'node:os';
import type { Random } from '@rfs/base/env';
import type { BlockId } from '@rfs/base/ids';
import { createSharedMemory, type SharedMemory } from '@rfs/base/system';
import type { ShortCircuitShmIdProto, ShortCircuitShmSlotProto } from '@rfs/protocol/messages';

const SLOT_BYTES = 64;
const SLOTS_PER_SEGMENT = 128;
/** A slot begins with a 64-bit word in the machine's byte order. Its highest bit says that it is valid (ShortCircuitShm). */
const FLAGS_OFFSET = endianness() === 'LE' ? 7 : 0;
const VALID = 0x80;
/** The second-highest bit says that the replica is verified and locked in memory (anchorable). */
const ANCHORABLE = 0x40;
/** The lowest 31 bits count the client's reads that rely on the replica being locked (anchors). */
const ANCHORS_OFFSET = endianness() === 'LE' ? 0 : 4;
/** The random bytes in each half of a segment's id. A JavaScript number represents six bytes exactly. */
const ID_BYTES = 6;

/** Memory that is shared with one client. */
export interface ShmSegment {
  readonly id: ShortCircuitShmIdProto;
  /** Only this user's requests may name the segment. */
  readonly userId: number;
  readonly memory: SharedMemory;
  /** The registered slots, by their index. */
  readonly slots: Map<number, Slot>;
}

interface Slot {
  readonly segment: ShmSegment;
  readonly index: number;
  readonly blockId: BlockId;
}

/**
 * Notifies short-circuit clients when their open files no longer belong to a valid replica (ShortCircuitRegistry). A
 * client allocates a slot in shared memory for each replica and checks it whenever it opens a reader. Clients can write
 * anything to that memory, so its content is trusted only to delay the uncaching of a replica.
 */
export class ShortCircuitRegistry {
  private readonly random: Random;
  private readonly segments = new Map<string, ShmSegment>();
  private readonly byBlock = new Map<BlockId, Set<Slot>>();
  private readonly anchorable = new Set<BlockId>();

  constructor(random: Random) {
    this.random = random;
  }

  get segmentCount(): number {
    return this.segments.size;
  }

  /** The number of replicas that clients hold and may still use. */
  get replicaCount(): number {
    return this.byBlock.size;
  }

  createSegment(userId: number): ShmSegment {
    const half = () => Buffer.from(this.random.bytes(ID_BYTES)).readUIntBE(0, ID_BYTES);
    const id = { hi: half(), lo: half() };
    const memory = createSharedMemory('rfs-short-circuit', SLOTS_PER_SEGMENT * SLOT_BYTES);
    const segment: ShmSegment = { id, userId, memory, slots: new Map() };
    this.segments.set(keyOf(userId, id), segment);
    return segment;
  }

  /** Invalidates all slots of the segment, and frees it. */
  removeSegment(segment: ShmSegment): void {
    for (const slot of segment.slots.values()) this.remove(slot);
    this.segments.delete(keyOf(segment.userId, segment.id));
    segment.memory.unmap();
  }

  /** Ties a slot to a block. Returns why that is refused, or undefined. */
  register(userId: number, { shmId, slotIdx: index }: ShortCircuitShmSlotProto, blockId: BlockId): string | undefined {
    const segment = this.segments.get(keyOf(userId, shmId));
    if (segment === undefined) return 'there is no such shared memory segment';
    if (index < 0 || index >= SLOTS_PER_SEGMENT) return `invalid slot index ${index}`;
    if (segment.slots.has(index)) return `slot ${index} is already in use`;
    const slot = { segment, index, blockId };
    segment.slots.set(index, slot);
    this.byBlock.set(blockId, (this.byBlock.get(blockId) ?? new Set<Slot>()).add(slot));
    markAnchorable(slot, this.anchorable.has(blockId));
    return undefined;
  }

  /** Frees a slot for another block. Returns false when it was not registered. */
  unregister(userId: number, { shmId, slotIdx }: ShortCircuitShmSlotProto): boolean {
    const slot = this.segments.get(keyOf(userId, shmId))?.slots.get(slotIdx);
    if (slot !== undefined) this.remove(slot);
    return slot !== undefined;
  }

  /** Marks all slots of the block as invalid. They stay registered until their clients release them. */
  invalidate(blockId: BlockId): void {
    const slots = this.byBlock.get(blockId);
    if (slots === undefined) return;
    for (const slot of slots) markInvalid(slot);
    this.byBlock.delete(blockId);
  }

  /** Tells present and later clients whether they may read the block without checksums, and so without a copy. */
  setAnchorable(blockId: BlockId, isAnchorable: boolean): void {
    if (isAnchorable) this.anchorable.add(blockId);
    else this.anchorable.delete(blockId);
    for (const slot of this.byBlock.get(blockId) ?? []) markAnchorable(slot, isAnchorable);
  }

  /** True while a client says that it reads the block without checksums. */
  isAnchored(blockId: BlockId): boolean {
    return [...(this.byBlock.get(blockId) ?? [])].some(({ segment, index }) => {
      const anchors = new Int32Array(segment.memory.bytes.buffer, index * SLOT_BYTES + ANCHORS_OFFSET, 1);
      return (Atomics.load(anchors, 0) & 0x7fffffff) !== 0;
    });
  }

  private remove(slot: Slot): void {
    markInvalid(slot);
    slot.segment.slots.delete(slot.index);
    const others = this.byBlock.get(slot.blockId);
    others?.delete(slot);
    if (others?.size === 0) this.byBlock.delete(slot.blockId);
  }
}

function markInvalid({ segment, index }: Slot): void {
  Atomics.and(segment.memory.bytes, index * SLOT_BYTES + FLAGS_OFFSET, ~(VALID | ANCHORABLE));
}

function markAnchorable({ segment, index }: Slot, isAnchorable: boolean): void {
  const at = index * SLOT_BYTES + FLAGS_OFFSET;
  if (isAnchorable) Atomics.or(segment.memory.bytes, at, ANCHORABLE);
  else Atomics.and(segment.memory.bytes, at, ~ANCHORABLE);
}

function keyOf(userId: number, { hi, lo }: ShortCircuitShmIdProto): string {
  return `${userId} ${hi} ${lo}`;
}
