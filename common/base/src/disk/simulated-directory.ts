import type { Random } from '../env/index.js';
import type { SimulatedFileContent } from './simulated-file-content.js';

export type SimulatedInode = SimulatedFileContent | SimulatedDirectory;

/**
 * A change of a directory's entries that was not synced yet: `name` now refers to `node`, and `from`, if set, is removed.
 */
interface EntryChange {
  readonly name: string;
  readonly node: SimulatedInode | null;
  readonly from: string | null;
}

/** A simulated directory: its entries as processes see them, and as the disk holds them. */
export class SimulatedDirectory {
  private readonly cached = new Map<string, SimulatedInode>();
  private readonly durable = new Map<string, SimulatedInode>();
  private unsynced: EntryChange[] = [];
  private syncedChanges = 0;

  names(): string[] {
    return [...this.cached.keys()];
  }

  get(name: string): SimulatedInode | undefined {
    return this.cached.get(name);
  }

  put(name: string, node: SimulatedInode): void {
    this.change({ name, node, from: null });
  }

  remove(name: string): void {
    this.change({ name, node: null, from: null });
  }

  rename(from: string, to: string): void {
    this.change({ name: to, node: this.cached.get(from)!, from });
  }

  /** The number of changes so far. */
  get changes(): number {
    return this.syncedChanges + this.unsynced.length;
  }

  /** Makes the first `changes` changes durable. */
  sync(changes: number): void {
    const covered = this.unsynced.splice(0, Math.max(0, changes - this.syncedChanges));
    for (const change of covered) apply(this.durable, change);
    this.syncedChanges += covered.length;
  }

  /**
   * The directory found after a power loss: what was synced, and any subset of the later changes, each of them whole or
   * not at all. If the creation of a file is lost, a later rename of it is lost too.
   */
  afterCrash(random: Random): SimulatedDirectory {
    const entries = new Map(this.durable);
    const mode = random.below(4);
    for (const change of this.unsynced) {
      const kept = mode === 0 ? false : mode === 1 || random.below(2) === 1;
      if (kept && (change.from === null || entries.get(change.from) === change.node)) apply(entries, change);
    }
    const found = new SimulatedDirectory();
    for (const [name, node] of entries) {
      const after = node.afterCrash(random);
      found.cached.set(name, after);
      found.durable.set(name, after);
    }
    return found;
  }

  private change(change: EntryChange): void {
    apply(this.cached, change);
    this.unsynced.push(change);
  }
}

function apply(entries: Map<string, SimulatedInode>, change: EntryChange): void {
  if (change.from !== null) entries.delete(change.from);
  if (change.node === null) entries.delete(change.name);
  else entries.set(change.name, change.node);
}
