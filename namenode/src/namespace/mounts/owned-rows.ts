import type { StoreReader } from '@rfs/base/store';
import { entryNameInRowKey, idInRowKey, RowKeyBuilder, TablePrefix } from '../rows/keys.js';
import type { FederationSharedDirectory, FederationState } from './federation.js';

type Visit = (key: Uint8Array, value: Uint8Array) => boolean;

/**
 * A view of the store that hides the entries of shared directories that another nameservice owns. No path or id
 * therefore resolves to rows that are being imported or evicted, and code that reads the tree need not know about
 * federation.
 */
export class NameserviceOwnedRowsView implements StoreReader {
  private readonly store: StoreReader;
  private readonly federation: () => FederationState;

  constructor(store: StoreReader, federation: () => FederationState) {
    this.store = store;
    this.federation = federation;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.isHidden(key) ? undefined : this.store.get(key);
  }

  range(from: Uint8Array, to: Uint8Array, visit: Visit, reverse = false): void {
    const federation = this.federation();
    const { imports, evictions } = federation.participation;
    if (imports.length + evictions.length === 0) this.store.range(from, to, visit, reverse);
    else {
      const directory = reverse ? undefined : this.directoryOfRange(from, to);
      if (directory !== undefined && !directory.owners.includes(federation.self))
        this.visitShared(directory, from, to, visit);
      else this.store.range(from, to, (key, value) => this.isHidden(key) || visit(key, value), reverse);
    }
  }

  private isHidden(key: Uint8Array): boolean {
    if (key[0] !== TablePrefix.ENTRIES) return false;
    const federation = this.federation();
    const directory = federation.shared.get(idInRowKey(key));
    return directory !== undefined && federation.isForeign(directory, entryNameInRowKey(key));
  }

  /** The shared directory that contains all keys between the bounds. */
  private directoryOfRange(from: Uint8Array, to: Uint8Array): FederationSharedDirectory | undefined {
    const directory = from[0] === TablePrefix.ENTRIES ? this.federation().shared.get(idInRowKey(from)) : undefined;
    return directory && Buffer.compare(to, new RowKeyBuilder().to(TablePrefix.ENTRIES, directory.id)) <= 0
      ? directory
      : undefined;
  }

  /**
   * PERF: a directory of another nameservice may have millions of rows here, and only its shared children are visible.
   */
  private visitShared(directory: FederationSharedDirectory, from: Uint8Array, to: Uint8Array, visit: Visit): void {
    const keyBuilder = new RowKeyBuilder();
    const keys = [...directory.children.keys()]
      .map((name) => Buffer.from(keyBuilder.entry(directory.id, name)))
      .filter((key) => key.compare(from) >= 0 && key.compare(to) < 0);
    for (const key of keys.sort(Buffer.compare)) {
      const value = this.store.get(key);
      if (value !== undefined && !visit(key, Buffer.from(value))) return;
    }
  }
}
