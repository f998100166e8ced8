import { assert } from '@rfs/base/assert';
import type { Datanode, DatanodeStorageInfo } from './datanode.js';
import type { ReportEvent } from './report-trust.js';

/** Storage indexes are below this number. They have 20 bits, and the highest value marks an empty cell. */
export const MAX_STORAGES = 0xfffff;

/** Bits of StorageTable.bits. If the low bits of a storage are exactly ALIVE, its replicas count as live. */
export const STORAGE_ALIVE_BIT = 1;
export const DECOMMISSIONING_BIT = 2;
export const DECOMMISSIONED_BIT = 4;
export const ENTERING_MAINTENANCE_BIT = 8;
const IN_MAINTENANCE_BIT = 16;
/**
 * These bits without ALIVE mean that the datanode died during maintenance, in which case its replicas stay in the map.
 */
export const MAINTENANCE_MASK = ENTERING_MAINTENANCE_BIT | IN_MAINTENANCE_BIT;
export const STORAGE_SERVICE_STATE_MASK =
  STORAGE_ALIVE_BIT | DECOMMISSIONING_BIT | DECOMMISSIONED_BIT | MAINTENANCE_MASK;
export const STORAGE_STALE_BIT = 32;
const AWAITED_BIT = 64;

/** The storages by index, with the attributes that hot loops need. */
export class StorageTable {
  readonly bits = new Uint8Array(MAX_STORAGES);
  /** Datanode.index by storage index. */
  readonly owners: number[] = [];
  /** How often a full report has confirmed the contents of a stale storage. */
  confirmedCount = 0;
  /** How often the bits of a storage have changed. */
  changeCount = 0;
  /** The number of live storages that have sent no full report since their datanode registered. */
  awaitedCount = 0;
  private readonly storages: (DatanodeStorageInfo | undefined)[] = [];
  private readonly byId = new Map<string, DatanodeStorageInfo>();
  private readonly free: number[] = [];

  /** The number of indexes that `allocate` can still return. */
  get available(): number {
    return MAX_STORAGES - this.storages.length + this.free.length;
  }

  /** Returns a free storage index. `available` must not be 0. */
  allocate(): number {
    const index = this.free.pop() ?? this.storages.length;
    assert(index < MAX_STORAGES, `more than ${MAX_STORAGES} storages`);
    if (index === this.storages.length) this.storages.push(undefined);
    return index;
  }

  attach(storage: DatanodeStorageInfo): void {
    assert(!this.byId.has(storage.id), `two storages have the id ${storage.id}`);
    this.byId.set(storage.id, storage);
    this.storages[storage.index] = storage;
    this.owners[storage.index] = storage.datanode.index;
    this.refresh(storage);
  }

  /** Detaches an index from its storage. The index stays reserved until `release`. */
  detach(index: number): void {
    const storage = this.storages[index];
    if (storage !== undefined) this.byId.delete(storage.id);
    this.storages[index] = undefined;
    this.owners[index] = -1;
    this.setBits(index, 0);
  }

  release(index: number): void {
    this.free.push(index);
  }

  /** The storage with this index; undefined while the replicas of a lost storage are being removed. */
  get(index: number): DatanodeStorageInfo | undefined {
    return this.storages[index];
  }

  withId(id: string): DatanodeStorageInfo | undefined {
    return this.byId.get(id);
  }

  /** False for a lost storage, whose index may already belong to another storage. */
  has(storage: DatanodeStorageInfo): boolean {
    return this.storages[storage.index] === storage;
  }

  /** Changes how far the storage's reports are trusted. */
  record(storage: DatanodeStorageInfo, event: ReportEvent): void {
    storage.record(event);
    this.refresh(storage);
  }

  /** Calculates the bits again after a change of the storage or its datanode. */
  refresh(storage: DatanodeStorageInfo): void {
    if (!storage.contentsStale && ((this.bits[storage.index] as number) & STORAGE_STALE_BIT) !== 0)
      this.confirmedCount++;
    this.setBits(storage.index, bitsOf(storage, storage.datanode));
  }

  private setBits(index: number, bits: number): void {
    const before = this.bits[index] as number;
    if (bits !== before) this.changeCount++;
    this.awaitedCount += ((bits & AWAITED_BIT) - (before & AWAITED_BIT)) / AWAITED_BIT;
    this.bits[index] = bits;
  }
}

function bitsOf(storage: DatanodeStorageInfo, datanode: Datanode): number {
  let bits = storage.contentsStale ? STORAGE_STALE_BIT : 0;
  if (storage.health === 'FAILED' || (!datanode.alive && !datanode.underMaintenance)) return bits;
  if (datanode.alive) bits |= STORAGE_ALIVE_BIT | (storage.trust === 'awaited' ? AWAITED_BIT : 0);
  switch (datanode.adminState) {
    case 'NORMAL':
      return bits;
    case 'DECOMMISSION_INPROGRESS':
      return bits | DECOMMISSIONING_BIT;
    case 'DECOMMISSIONED':
      return bits | DECOMMISSIONED_BIT;
    case 'ENTERING_MAINTENANCE':
      return bits | ENTERING_MAINTENANCE_BIT;
    case 'IN_MAINTENANCE':
      return bits | IN_MAINTENANCE_BIT;
  }
}

export function isStorageInService(bits: number): boolean {
  return (bits & STORAGE_SERVICE_STATE_MASK) === STORAGE_ALIVE_BIT;
}

export function isStorageReadable(bits: number): boolean {
  return (bits & (STORAGE_ALIVE_BIT | IN_MAINTENANCE_BIT)) === STORAGE_ALIVE_BIT;
}
