import { DEFAULT_RACK } from '../../blocks/index.js';

/** Receives the racks of hosts by name or address (Topology in `blocks`). */
export interface RackTable {
  setTable(table: ReadonlyMap<string, string>): void;
}

/** Looks up the racks of some addresses. The result is undefined when there is no answer now. */
export type RackLookup = (addresses: readonly string[], done: (racks: readonly string[] | undefined) => void) => void;

/**
 * The maximum number of hosts with a known answer of the script. If there are more, all are removed and asked about
 * again.
 */
const MAX_KNOWN = 100_000;
/** The script is asked again about a host without a rack after 1, 2, 4, ... heartbeats, and at least this often. */
const MAX_RETRY_HEARTBEATS = 128;

/**
 * The racks of hosts. They are known before blocks are placed or datanodes are sorted. Either all racks come from a
 * table, or the script is asked whenever a datanode registers, because a container platform reuses addresses. Addresses
 * that arrive together share one lookup. The default rack, or no answer, may only mean "not known yet", so the script is
 * asked again.
 */
export class Racks {
  private readonly target: RackTable;
  private readonly lookup: RackLookup | undefined;
  private readonly maxAddresses: number;
  private known = new Map<string, string>();
  private readonly waiting = new Map<string, (() => void)[]>();
  /** For hosts without a rack: their heartbeats since they registered. */
  private readonly unknown = new Map<string, number>();
  private asking = false;

  /** @param maxAddresses the maximum number of addresses in one lookup (net.topology.script.number.args) */
  constructor(target: RackTable, lookup?: RackLookup, maxAddresses = 100) {
    this.target = target;
    this.lookup = lookup;
    this.maxAddresses = maxAddresses;
    target.setTable(this.known);
  }

  /** Replaces all known racks. */
  replace(table: ReadonlyMap<string, string>): void {
    this.known = new Map(table);
    this.target.setTable(this.known);
  }

  /** A datanode registers. Calls `done` once the target has the present rack of its host. */
  resolve(address: string, done: () => void): void {
    this.unknown.delete(address);
    this.enqueue(address, done);
  }

  /** A datanode has sent a heartbeat. If its host has no rack, the script may be asked again. */
  retryIfUnknown(address: string): void {
    const count = this.unknown.get(address);
    if (count === undefined) return;
    this.unknown.set(address, count + 1);
    const isDue = (count & (count + 1)) === 0 || (count + 1) % MAX_RETRY_HEARTBEATS === 0;
    if (isDue) this.enqueue(address, () => undefined);
  }

  private enqueue(address: string, done: () => void): void {
    if (this.lookup === undefined) {
      done();
      return;
    }
    const others = this.waiting.get(address);
    if (others !== undefined) {
      others.push(done);
      return;
    }
    this.waiting.set(address, [done]);
    if (!this.asking) this.ask(this.lookup);
  }

  private ask(lookup: RackLookup): void {
    const addresses: string[] = [];
    for (const address of this.waiting.keys()) {
      addresses.push(address);
      if (addresses.length === this.maxAddresses) break;
    }
    this.asking = addresses.length > 0;
    if (!this.asking) return;
    const { known } = this;
    lookup(addresses, (racks) => {
      // An answer from before a replacement may be outdated, so the same question is asked again.
      if (known === this.known) this.answered(addresses, racks);
      this.ask(lookup);
    });
  }

  private answered(addresses: readonly string[], racks: readonly string[] | undefined): void {
    if (this.known.size + addresses.length > MAX_KNOWN) this.known.clear();
    if (this.unknown.size + addresses.length > MAX_KNOWN) this.unknown.clear();
    for (const [i, address] of addresses.entries()) {
      const rack = racks?.[i];
      if (rack !== undefined) this.known.set(address, rack);
      if (rack !== undefined && rack !== DEFAULT_RACK) this.unknown.delete(address);
      else if (!this.unknown.has(address)) this.unknown.set(address, 0);
      const callers = this.waiting.get(address) ?? [];
      this.waiting.delete(address);
      for (const caller of callers) caller();
    }
  }
}
