import { MAX_INTERNAL_BLOCKS } from '@rfs/protocol/erasure-coding';
import type { Datanode } from './datanode.js';
import { DEFAULT_RACK, normalizeRackPath, Rack } from './datanode.js';

/** The location from which distances are measured: a datanode, or a host of which only the rack is known. */
export interface ReaderLocation {
  readonly datanode: Datanode | undefined;
  readonly rackPath: string;
}

/**
 * The racks and the live datanodes in them (NetworkTopology). A table maps host names and addresses to rack paths. The
 * code that reads `net.topology.table.file.name` or runs the script fills the table.
 */
export class Topology {
  /** All live datanodes, in no particular order. */
  readonly datanodes: Datanode[] = [];
  private readonly members = new Set<Datanode>();
  private readonly racks = new Map<string, Rack>();
  private table: ReadonlyMap<string, string> = new Map();
  /**
   * The number of racks with at least one datanode that is neither decommissioned nor being decommissioned
   * (getNumOfNonEmptyRacks).
   */
  rackCount = 0;
  /** HDFS only checks the distribution over racks if there was ever a second rack (hasClusterEverBeenMultiRack). */
  everMultiRack = false;
  /** The number of times that a known datanode has moved to another rack. */
  rackChanges = 0;
  /**
   * The number of times that a datanode joined a rack with too few datanodes to hold every internal block of a block
   * group.
   */
  arrivals = 0;
  /** The number of datanodes that accept new transfers, and their total number of active transfers. */
  private accepting = 0;
  private transfers = 0;

  /**
   * The number of transfers per datanode in service (getInServiceXceiverAverage). Datanodes that are shutting down are
   * excluded: they accept no new transfers, so the others would look busy.
   */
  get averageLoad(): number {
    return this.accepting === 0 ? 0 : this.transfers / this.accepting;
  }

  /** Records the load that a datanode reported in its heartbeat. */
  setLoad(datanode: Datanode, xceiverCount: number, stops: boolean): void {
    const isMember = this.contains(datanode);
    if (isMember) this.countLoad(datanode, -1);
    datanode.xceiverCount = xceiverCount;
    datanode.isShuttingDown = stops;
    if (isMember) this.countLoad(datanode, 1);
  }

  /**
   * Replaces the table. Datanodes move to their new rack at their next registration, or from the default rack at their
   * next heartbeat.
   */
  setTable(table: ReadonlyMap<string, string>): void {
    this.table = table;
  }

  /** The rack path of the first name that is in the table, or the default rack. */
  resolve(...names: readonly string[]): string {
    for (const name of names) {
      const path = this.table.get(name);
      if (path !== undefined) return normalizeRackPath(path);
    }
    return DEFAULT_RACK;
  }

  /** The rack with this path. It is created if it is new. */
  rack(path: string): Rack {
    let rack = this.racks.get(path);
    if (rack === undefined) {
      rack = new Rack(path);
      this.racks.set(path, rack);
    }
    return rack;
  }

  /** The rack with this path, if it exists. */
  findRack(path: string): Rack | undefined {
    return this.racks.get(path);
  }

  add(datanode: Datanode): void {
    if (this.contains(datanode)) return;
    this.members.add(datanode);
    this.countLoad(datanode, 1);
    this.datanodes.push(datanode);
    datanode.rack.datanodes.push(datanode);
    if (!datanode.decommissioning && ++datanode.rack.staying === 1) this.rackCount++;
    if (datanode.rack.staying <= MAX_INTERNAL_BLOCKS) this.arrivals++;
    if (this.rackCount > 1) this.everMultiRack = true;
  }

  remove(datanode: Datanode): void {
    if (!this.members.delete(datanode)) return;
    this.countLoad(datanode, -1);
    swapOut(this.datanodes, datanode);
    swapOut(datanode.rack.datanodes, datanode);
    if (!datanode.decommissioning && --datanode.rack.staying === 0) this.rackCount--;
  }

  contains(datanode: Datanode): boolean {
    return this.members.has(datanode);
  }

  /**
   * Adds or subtracts a datanode's load. Its admin state changes only while the datanode is removed from the topology.
   */
  private countLoad(datanode: Datanode, sign: 1 | -1): void {
    if (datanode.adminState !== 'NORMAL' || datanode.isShuttingDown) return;
    this.accepting += sign;
    this.transfers += sign * datanode.xceiverCount;
  }
}

/**
 * The network distance between two datanodes: 0 for the same one, 2 in one rack, 4 in racks with the same parent, and
 * so on.
 */
export function distance(a: Datanode, b: Datanode): number {
  return a === b ? 0 : 2 + rackDistance(a.rack, b.rack);
}

/** 0 for the same rack, otherwise twice the number of levels up to the common ancestor. */
export function rackDistance(a: Rack, b: Rack): number {
  if (a === b) return 0;
  const depth = Math.max(a.components.length, b.components.length);
  let common = 0;
  while (common < a.components.length && common < b.components.length && a.components[common] === b.components[common])
    common++;
  return 2 * (depth - common);
}

/** Removes an item that is in the list. The last item takes its place. */
function swapOut<T>(list: T[], item: T): void {
  const at = list.indexOf(item);
  const last = list.pop() as T;
  if (at < list.length) list[at] = last;
}
