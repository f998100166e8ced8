import { maxOf, minOf } from '@rfs/base/collections';
import type { Random } from '@rfs/base/env';
import { refusalError } from '@rfs/protocol/exceptions';
import type { StorageType, Volume } from './volume.js';

/** Chooses the volume for a new replica. */
export interface VolumeChoosingPolicy {
  /** Throws when no volume has room. `candidates` must not be empty. */
  choose(candidates: readonly Volume[], neededBytes: number): Volume;
}

/**
 * Chooses the volumes one after another and skips those without room (RoundRobinVolumeChoosingPolicy). A volume that was
 * not a candidate in its turn comes next, so that changing candidates still get equal shares.
 */
export class RoundRobinPolicy implements VolumeChoosingPolicy {
  private readonly lastTurns = new WeakMap<Volume, number>();
  private turn = 0;

  choose(candidates: readonly Volume[], neededBytes: number): Volume {
    const lastTurnOf = (volume: Volume): number => this.lastTurns.get(volume) ?? 0;
    const chosen = candidates
      .toSorted((a, b) => lastTurnOf(a) - lastTurnOf(b))
      .find(({ availableBytes }) => availableBytes > neededBytes);
    if (chosen !== undefined) {
      this.lastTurns.set(chosen, ++this.turn);
      return chosen;
    }
    const most = candidates.reduce((best, one) => Math.max(best, one.availableBytes), 0);
    throw refusalError(
      'IOException',
      `Out of space: The volume with the most available space (=${most} B) is less than the block size (=${neededBytes} B).`,
    );
  }
}

export interface AvailableSpaceSettings {
  /** Volumes count as equal when their free space differs by less than this. */
  readonly balancedWithinBytes: number;
  /** The probability, from 0 to 1, that a volume with more free space is chosen. */
  readonly preference: number;
}

/**
 * Chooses volumes one after another, but prefers those with more free space while the free space is uneven
 * (AvailableSpaceVolumeChoosingPolicy).
 */
export class AvailableSpacePolicy implements VolumeChoosingPolicy {
  private readonly random: Random;
  private readonly settings: AvailableSpaceSettings;
  private readonly among = new RoundRobinPolicy();
  private readonly amongEmptier = new RoundRobinPolicy();
  private readonly amongFuller = new RoundRobinPolicy();

  constructor(random: Random, settings: AvailableSpaceSettings) {
    this.random = random;
    this.settings = settings;
  }

  choose(candidates: readonly Volume[], neededBytes: number): Volume {
    const { balancedWithinBytes, preference } = this.settings;
    const free = candidates.map((volume) => volume.availableBytes);
    const least = minOf(free);
    if (maxOf(free) - least < balancedWithinBytes) return this.among.choose(candidates, neededBytes);
    const emptier = candidates.filter((volume) => volume.availableBytes > least + balancedWithinBytes);
    const fuller = candidates.filter((volume) => volume.availableBytes <= least + balancedWithinBytes);
    const fits = fuller.some((volume) => volume.availableBytes > neededBytes);
    if (!fits || this.random.uint32() < preference * 2 ** 32) return this.amongEmptier.choose(emptier, neededBytes);
    return this.amongFuller.choose(fuller, neededBytes);
  }
}

/** The volume that the namenode named if it has room, otherwise the choice of the policy among volumes of the type. */
export function chooseVolume(
  policy: VolumeChoosingPolicy,
  volumes: readonly Volume[],
  storageType: StorageType,
  storageId: string | undefined,
  neededBytes: number,
): Volume {
  const working = volumes.filter((volume) => volume.failure === null && volume.storageType === storageType);
  const named = working.find((volume) => volume.storageId === storageId);
  if (named !== undefined && named.availableBytes > neededBytes) return named;
  if (working.length === 0) throw refusalError('IOException', `No storage of type ${storageType} is available`);
  return policy.choose(working, neededBytes);
}
