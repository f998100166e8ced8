import { ByteReader, ByteWriter } from '@rfs/base/bytes';
import type { Clock, Disk, Random } from '@rfs/base/env';
import { RowMissScope, type Store, type StoreCorruption } from '@rfs/base/store';
import type { RaftSnapshotStore, StateLogPosition } from '@rfs/namenode/consensus/state-transfer';
import { PreloadedNamespaceState, readLastAppliedPosition, type StateMachine } from '@rfs/namenode/namespace';
import { VerifiedStore } from '@rfs/namenode/store';
import { HashedMemoryStore, UNUSED_ROW_KEY } from './hashed-store.js';

const FILE = 'rows';
/** How long it takes, in ms, until the engine reports that a state has been adopted. */
const ADOPT_MS = 2;
const SLOW_COPY_ONE_IN = 3;
const NO_ROOM_ONE_IN = 20;
const SLOW_COPY_MS = 20_000;

interface EngineDeps {
  readonly disk: Disk;
  readonly store: VerifiedStore<HashedMemoryStore>;
  readonly machine: StateMachine;
  readonly clock: Clock;
  readonly random: Random;
  /** The content of a copy of the store. Planted bugs change it. */
  readonly copied: (store: HashedMemoryStore) => HashedMemoryStore;
  /**
   * The state in `directory` is in use from now on. Calls `done` when everything derived from the old state has been
   * dropped.
   */
  readonly adopted: (directory: string, done: () => void) => void;
}

/** The simulated store, as snapshots use it: a copy is a file with all rows. */
export class SimSnapshotEngine implements RaftSnapshotStore {
  readonly fileName = FILE;
  private readonly deps: EngineDeps;

  constructor(deps: EngineDeps) {
    this.deps = deps;
  }

  /** Sometimes takes as long as the copy of a large state. */
  copy(directory: string, done: (error: Error | null) => void): void {
    const { disk, store, clock, random, copied } = this.deps;
    disk.makeDirectory(directory);
    const file = disk.open(`${directory}/${FILE}`);
    const rows = encodeRows(copied(store.engine.image()));
    clock.setTimer(random.below(SLOW_COPY_ONE_IN) === 0 ? random.below(SLOW_COPY_MS) : 0, () => {
      file.write([rows], 0, (error) => {
        file.close();
        done(error);
      });
    });
  }

  checkRoom(): string | undefined {
    return this.deps.random.below(NO_ROOM_ONE_IN) === 0 ? 'its disk has no room' : undefined;
  }

  inspect(directory: string, done: (result: StateLogPosition | Error) => void): void {
    const copy = openSavedStoreCopy(this.deps.disk, directory);
    done(
      findStoreDamage(copy) ??
        (readLastAppliedPosition(new VerifiedStore(copy), this.deps.machine.release) as StateLogPosition),
    );
  }

  adopt(directory: string, done: (error: Error | null) => void): void {
    const { disk, store, machine, clock, adopted } = this.deps;
    const other = openSavedStoreCopy(disk, directory);
    const prepared = new PreloadedNamespaceState(new VerifiedStore(other), machine);
    const prepare = (): void => {
      if (!prepared.step()) {
        clock.setTimer(0, prepare);
        return;
      }
      store.engine.exchange(other);
      store.onReplaced();
      machine.reload(prepared);
      adopted(directory, () => clock.setTimer(ADOPT_MS, () => done(null)));
    };
    prepare();
  }

  discard(directory: string): void {
    deleteSavedStoreCopies(this.deps.disk, directory);
  }
}

/** Verifies a whole store, as the product verifies a file of LMDB. */
export function findStoreDamage(image: HashedMemoryStore): StoreCorruption | undefined {
  const store = new VerifiedStore(image);
  new RowMissScope().orMiss(() => store.scrub(Number.POSITIVE_INFINITY));
  return store.damage;
}

/** Makes the state machine read everything from the rows again. */
export function reloadStateMachine(store: Store, machine: StateMachine): void {
  const prepared = new PreloadedNamespaceState(store, machine);
  while (!prepared.step());
  machine.reload(prepared);
  // The content is the same, so the block map stays valid.
  machine.replacementCount--;
}

/** Removes the states in `directory` and in its subdirectories. */
export function deleteSavedStoreCopies(disk: Disk, directory: string): void {
  for (const name of disk.list(directory)) {
    const path = `${directory}/${name}`;
    if (name === FILE) disk.removeSync(path);
    else deleteSavedStoreCopies(disk, path);
  }
}

/** Opens the state from a copy in `directory`. All its rows are on disk. */
export function openSavedStoreCopy(disk: Disk, directory: string): HashedMemoryStore {
  const file = disk.open(`${directory}/${FILE}`);
  const bytes = new Uint8Array(file.size());
  file.readSync(bytes, 0);
  file.close();
  const reader = new ByteReader(bytes);
  const store = new HashedMemoryStore();
  store.write((writer) => {
    while (reader.offset < bytes.length) {
      const key = Uint8Array.from(reader.bytes(reader.uint32()));
      writer.put(key, Uint8Array.from(reader.bytes(reader.uint32())));
    }
  });
  // A divergence can spread before the members have compared their states. Damage cannot.
  store.isSpoiled = store.get(UNUSED_ROW_KEY) !== undefined && findStoreDamage(store) === undefined;
  return store.image();
}

function encodeRows(store: HashedMemoryStore): Uint8Array {
  const writer = new ByteWriter(4096);
  store.range(Uint8Array.of(0), Uint8Array.of(0xff), (key, value) => {
    writer.uint32(key.length);
    writer.bytes(key);
    writer.uint32(value.length);
    writer.bytes(value);
    return true;
  });
  return writer.copy();
}
