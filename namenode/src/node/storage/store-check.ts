import { join } from 'node:path';
import { diskSpace } from '@rfs/base/disk';
import { pause } from '@rfs/base/env';
import type { Store, StoreCorruption } from '@rfs/base/store';
import type { IntegrityHistory } from '../../consensus/integrity/index.js';
import type { StateIndex } from '../../consensus/state-transfer/index.js';
import { appliedIn } from '../../namespace/index.js';
import { checkLmdbFile, LMDB_FILE, openLmdbStore, PageCorruption } from '../../store/index.js';
import type { OfflineEnv } from '../env.js';
import { directoryBytes, removeDirectory, sync } from './directories/copy.js';
import { DAMAGED } from './directories/files.js';
import { settled } from './storage.js';

/**
 * The largest store that a start verifies completely, by the number of crashes that damage may have caused. After more
 * crashes there is no limit. The scrub verifies a larger store later.
 */
const START_CHECK_BYTES = [64 << 20, 256 << 20];
const SLICE_MS = 5;
/** Damaged files are kept if a new store, a snapshot for another member and a reserve fit beside them. */
const ROOM_FACTOR = 2;
const ROOM_BYTES = 1 << 30;

/** The `maxBytes` of `checkStore` for a start. */
export function startCheckBytes({ isDamaged, unexplainedCrashes }: IntegrityHistory): number {
  return (isDamaged ? undefined : START_CHECK_BYTES[unexplainedCrashes]) ?? Number.POSITIVE_INFINITY;
}

/** Verifies a store that is not open, in slices, and resolves with its damage; see `checkLmdbFile`. */
export async function checkStore(
  { disk, clock }: Pick<OfflineEnv, 'disk' | 'clock'>,
  directory: string,
  maxBytes = Number.POSITIVE_INFINITY,
): Promise<StoreCorruption | undefined> {
  const path = join(directory, LMDB_FILE);
  if (!disk.exists(path)) return new PageCorruption('its file is missing');
  const file = disk.open(path);
  try {
    const steps = checkLmdbFile(file, maxBytes);
    for (let sliceMs = clock.monotonicMs(); ; ) {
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
export async function setAside(
  { disk, log }: Pick<OfflineEnv, 'disk' | 'log'>,
  directory: string,
  names: readonly string[],
): Promise<void> {
  const target = join(directory, DAMAGED);
  await removeDirectory(target);
  disk.makeDirectory(target);
  for (const name of names.filter((each) => disk.exists(join(directory, each)))) {
    disk.rename(join(directory, name), join(target, name));
    await sync(directory);
  }
  const { availableBytes } = await diskSpace(directory);
  if (availableBytes < ROOM_FACTOR * (await directoryBytes(target)) + ROOM_BYTES) await removeDirectory(target);
  else log.warn('kept the damaged files for diagnosis; they can be deleted at any time', { directory: target });
}

/** Resolves with the last entry of a store that is not open. Rejects with the damage that `checkStore` finds. */
export function inspectStore(
  env: Pick<OfflineEnv, 'disk' | 'clock'>,
  directory: string,
  maxBytes?: number,
): Promise<StateIndex> {
  return readVerified(env, directory, (store) => appliedIn(store) as StateIndex, maxBytes);
}

/** Verifies a store that is not open, and opens it for `read`. Rejects with the damage that `checkStore` finds. */
export async function readVerified<Result>(
  env: Pick<OfflineEnv, 'disk' | 'clock'>,
  directory: string,
  read: (store: Store) => Result,
  maxBytes?: number,
): Promise<Result> {
  const damage = await checkStore(env, directory, maxBytes);
  if (damage !== undefined) throw damage;
  const store = openLmdbStore(directory);
  try {
    return read(store);
  } finally {
    await settled((done) => store.close(done));
  }
}
