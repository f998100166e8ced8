import { join } from 'node:path';
import { promisify } from 'node:util';
import { diskSpace } from '@rfs/base/disk';
import { pause } from '@rfs/base/env';
import { type Store, StoreCorruption } from '@rfs/base/store';
import type { IntegrityHistory } from '../consensus/integrity/index.js';
import type { StateLogPosition } from '../consensus/state-transfer/index.js';
import type { OfflineCommandEnv } from '../environment/index.js';
import { readLastAppliedPosition } from '../namespace/index.js';
import { checkLmdbFile, LMDB_FILE, openLmdbStore } from '../store/index.js';
import { directoryBytes, fsyncPath, removeDirectory } from './directories/copy.js';
import { DAMAGED_FILES_DIRECTORY } from './directories/files.js';

/**
 * The largest store that a start verifies completely, by the number of crashes that damage may have caused. After more
 * crashes there is no limit. The scrub verifies a larger store later.
 */
const START_CHECK_BYTES = [64 << 20, 256 << 20];
const SLICE_MS = 5;
/** Damaged files are kept if a new store, a snapshot for another member and a reserve fit beside them. */
const ROOM_FACTOR = 2;
const ROOM_BYTES = 1 << 30;

/** The `maxBytes` of `findClosedStoreDamage` for a start. */
export function startupStoreCheckBytes({ isDamaged, unexplainedCrashes }: IntegrityHistory): number {
  return (isDamaged ? undefined : START_CHECK_BYTES[unexplainedCrashes]) ?? Number.POSITIVE_INFINITY;
}

/** Verifies a store that is not open, in slices, and resolves with its damage; see `checkLmdbFile`. */
export async function findClosedStoreDamage(
  { disk, clock }: Pick<OfflineCommandEnv, 'disk' | 'clock'>,
  directory: string,
  maxBytes = Number.POSITIVE_INFINITY,
): Promise<StoreCorruption | undefined> {
  const path = join(directory, LMDB_FILE);
  if (!disk.exists(path)) return new StoreCorruption('its file is missing');
  const file = disk.open(path);
  try {
    const steps = checkLmdbFile(file, maxBytes);
    for (let sliceMs = clock.monotonicMs(); ;) {
      const step = steps.next();
      if (step.done) return step.value;
      if (clock.monotonicMs() - sliceMs < SLICE_MS) continue;
      await pause(clock, 0);
      sliceMs = clock.monotonicMs();
    }
  } finally {
    file.close();
  }
}

/**
 * Moves entries of a name directory into its directory for damaged files, in this order, and replaces what was there.
 * They are deleted if there is no room for them.
 */
export async function quarantineDamagedFiles(
  { disk, log }: Pick<OfflineCommandEnv, 'disk' | 'log'>,
  directory: string,
  names: readonly string[],
): Promise<void> {
  const target = join(directory, DAMAGED_FILES_DIRECTORY);
  await removeDirectory(target);
  disk.makeDirectory(target);
  for (const name of names.filter((each) => disk.exists(join(directory, each)))) {
    disk.rename(join(directory, name), join(target, name));
    await fsyncPath(directory);
  }
  const { availableBytes } = await diskSpace(directory);
  if (availableBytes < ROOM_FACTOR * (await directoryBytes(target)) + ROOM_BYTES) await removeDirectory(target);
  else log.warn('kept the damaged files for diagnosis; they can be deleted at any time', { directory: target });
}

/** Resolves with the last entry of a store that is not open. Rejects with the damage that `findClosedStoreDamage` finds. */
export function readClosedStoreLogPosition(
  env: Pick<OfflineCommandEnv, 'disk' | 'clock'>,
  directory: string,
  maxBytes?: number,
): Promise<StateLogPosition> {
  return withVerifiedStore(env, directory, (store) => readLastAppliedPosition(store) as StateLogPosition, maxBytes);
}

/** Verifies a store that is not open, and opens it for `read`. Rejects with the damage that `findClosedStoreDamage` finds. */
export async function withVerifiedStore<Result>(
  env: Pick<OfflineCommandEnv, 'disk' | 'clock'>,
  directory: string,
  read: (store: Store) => Result,
  maxBytes?: number,
): Promise<Result> {
  const damage = await findClosedStoreDamage(env, directory, maxBytes);
  if (damage !== undefined) throw damage;
  const store = openLmdbStore(directory);
  try {
    return read(store);
  } finally {
    await promisify(store.close.bind(store))();
  }
}
