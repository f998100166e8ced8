import { MAX_INTERNAL_BLOCKS } from '@rfs/protocol/erasure-coding';
import type { BlockManagerConfig } from '../config.js';
import type { HeartbeatReport, StorageType } from '../types.js';
import type { Datanode } from './datanode.js';
import { DEFAULT_RACK, normalizeRackPath, Rack } from './datanode.js';
import { swapRemove } from './list-helpers.js';
import { WritableDatanodes } from './writable-datanodes.js';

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
  /** The rack of a host without a datanode, if it is known and does not come from the table. Must not wait. */
  clientRacks: ((host: string) => string | undefined) | undefined = undefined;
  /** By storage type and power of two of the free space. Each is built at its first use. */
  private readonly writableByClass = new Map<number, WritableDatanodes>();
  /** The live datanodes that are silent. */
  readonly silent = new Set<Datanode>();
  /** The number of times that a datanode was added. */
  additions = 0;
  /** No datanode has a larger capacity. */
  maxCapacityBytes = 0;
  /** The number of datanodes in service. */
  inServiceCount = 0;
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
  /** The number of datanodes that accept new transfers, and the totals of their transfers and delays. */
  private accepting = 0;
  private transfers = 0;
  private delaysMs = 0;

  /**
   * The number of transfers per datanode in service (getInServiceXceiverAverage). Datanodes that are shutting down are
   * excluded: they accept no new transfers, so the others would look busy.
   */
  get averageLoad(): number {
    return this.accepting === 0 ? 0 : this.transfers / this.accepting;
  }

  /** The mean scheduling delay of the other datanodes that accept transfers, in ms. Undefined if there are none. */
  usualDelayMs(except: Datanode): number | undefined {
    const own = except.inService && !except.isShuttingDown ? 1 : 0;
    const others = this.accepting - own;
    return others > 0 ? (this.delaysMs - own * except.schedulingDelayMs) / others : undefined;
  }

  /** Records whether a live datanode is silent. */
  setSilent(datanode: Datanode, isSilent: boolean): void {
    if (datanode.isSilent === isSilent) return;
    datanode.isSilent = isSilent;
    if (isSilent) this.silent.add(datanode);
    else this.silent.delete(datanode);
  }

  /**
   * Writes avoid silent datanodes only while these are few. Otherwise the rest would have to take all writes
   * (shouldAvoidStaleDataNodesForWrite).
   */
  writesAvoidSilent({ avoidStaleForWrite, staleRatioForWrite }: BlockManagerConfig): boolean {
    return avoidStaleForWrite && this.silent.size <= staleRatioForWrite * this.datanodes.length;
  }

  /** The datanodes that can store `bytes` on `type`. The size is rounded down to a power of two, so some may not. */
  writable(type: StorageType, bytes: number): WritableDatanodes {
    const exponent = bytes < 1 ? -1 : Math.floor(Math.log2(bytes));
    const key = 128 * type + exponent;
    let writable = this.writableByClass.get(key);
    if (writable === undefined) {
      writable = new WritableDatanodes(type, Math.floor(2 ** exponent));
      for (const datanode of this.datanodes) writable.update(datanode);
      this.writableByClass.set(key, writable);
    }
    return writable;
  }

  /** Must be called when the space, type or health of a datanode's storages has changed. */
  storagesChanged(datanode: Datanode): void {
    if (!this.contains(datanode)) return;
    this.maxCapacityBytes = Math.max(this.maxCapacityBytes, datanode.capacityBytes);
    for (const writable of this.writableByClass.values()) writable.update(datanode);
  }

  /** Records the load that a datanode reported in its heartbeat. */
  setLoad(
    datanode: Datanode,
    load: Pick<HeartbeatReport, 'xceiverCount' | 'schedulingDelayMs' | 'shuttingDown'>,
  ): void {
    const isMember = this.contains(datanode);
    if (isMember) this.countLoad(datanode, -1);
    datanode.xceiverCount = load.xceiverCount;
    datanode.schedulingDelayMs = load.schedulingDelayMs ?? 0;
    datanode.isShuttingDown = load.shuttingDown === true;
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

  /** The rack path of a host without a datanode, as far as it is known now. */
  rackOfClient(host: string): string {
    const path = this.clientRacks?.(host);
    return path === undefined ? this.resolve(host) : normalizeRackPath(path);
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
    this.additions++;
    this.storagesChanged(datanode);
    this.countLoad(datanode, 1);
    this.datanodes.push(datanode);
    datanode.rack.datanodes.push(datanode);
    if (!datanode.decommissioning && ++datanode.rack.staying === 1) this.rackCount++;
    if (datanode.rack.staying <= MAX_INTERNAL_BLOCKS) this.arrivals++;
    if (this.rackCount > 1) this.everMultiRack = true;
  }

  remove(datanode: Datanode): void {
    if (!this.members.delete(datanode)) return;
    this.setSilent(datanode, false);
    this.countLoad(datanode, -1);
    for (const writable of this.writableByClass.values()) writable.remove(datanode);
    swapRemove(this.datanodes, datanode);
    swapRemove(datanode.rack.datanodes, datanode);
    if (!datanode.decommissioning && --datanode.rack.staying === 0) this.rackCount--;
  }

  contains(datanode: Datanode): boolean {
    return this.members.has(datanode);
  }

  /**
   * Adds or subtracts a datanode's load. Its admin state changes only while the datanode is removed from the topology.
   */
  private countLoad(datanode: Datanode, sign: 1 | -1): void {
    if (datanode.adminState !== 'NORMAL') return;
    this.inServiceCount += sign;
    if (datanode.isShuttingDown) return;
    this.accepting += sign;
    this.transfers += sign * datanode.xceiverCount;
    this.delaysMs += sign * datanode.schedulingDelayMs;
  }
}

/**
 * The network distance between two datanodes: 0 for the same one, 2 in one rack, 4 in racks with the same parent, and
 * so on.
 */
export function networkDistance(a: Datanode, b: Datanode): number {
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
