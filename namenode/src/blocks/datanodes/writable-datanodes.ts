import { addToMultimap, pushAll } from '@rfs/base/collections';
import type { StorageType } from '../types.js';
import type { Datanode, Rack } from './datanode.js';
import { removeFromMultimap, swapRemove } from './list-helpers.js';

/** Up to this many datanodes are listed, because random draws from a large cluster would rarely find them. */
export const MAX_LISTED_WRITABLE_DATANODES = 128;

/**
 * The datanodes in service that have a storage of one type with a minimum of free space. Placement draws from these, so
 * that a missing or full storage type costs no search.
 */
export class WritableDatanodes {
  readonly all: Datanode[] = [];
  private readonly members = new Set<Datanode>();
  private readonly byRack = new Map<Rack, Datanode[]>();
  private readonly type: StorageType;
  private readonly minFreeBytes: number;

  constructor(type: StorageType, minFreeBytes: number) {
    this.type = type;
    this.minFreeBytes = minFreeBytes;
  }

  /** Adds or removes a datanode according to its current state. It must be removed before its rack changes. */
  update(datanode: Datanode): void {
    if (!datanode.inService || !datanode.storages.some((storage) => storage.accepts(this.type, this.minFreeBytes))) {
      this.remove(datanode);
    } else if (!this.members.has(datanode)) {
      this.members.add(datanode);
      this.all.push(datanode);
      addToMultimap(this.byRack, datanode.rack, datanode);
    }
  }

  remove(datanode: Datanode): void {
    if (!this.members.delete(datanode)) return;
    swapRemove(this.all, datanode);
    removeFromMultimap(this.byRack, datanode.rack, datanode);
  }

  inside(rack: Rack): readonly Datanode[] {
    return this.byRack.get(rack) ?? [];
  }

  /** The datanodes outside the given distinct racks, if they are few. Otherwise undefined. */
  fewOutside(racks: readonly Rack[]): readonly Datanode[] | undefined {
    let count = this.all.length;
    for (const rack of racks) count -= this.inside(rack).length;
    if (count > MAX_LISTED_WRITABLE_DATANODES) return undefined;
    if (count === this.all.length) return this.all;
    const found: Datanode[] = [];
    for (const [rack, datanodes] of this.byRack) if (!racks.includes(rack)) pushAll(found, datanodes);
    return found;
  }
}
