import type { Random } from '@rfs/base/env';

/** How power loss treats unsynced data in one image. */
export interface PowerLossModel {
  /**
   * The size of a sector: the disk or the page cache writes that many bytes at once, so they survive together or not at
   * all.
   */
  readonly sectorBytes: number;
  /**
   * If true, files keep their length, with zeros where data was lost. Otherwise they end after the last data that
   * survived.
   */
  readonly keepsLength: boolean;
  /** Returns whether the newest state of the next sector, directory entry or truncation survives. */
  lives(random: Random): boolean;
}

const PER_MILLE = [0, 20, 200, 500, 800, 980, 1000];

/** Any kind of power loss. */
export function randomPowerLossModel(random: Random): PowerLossModel {
  const perMille = PER_MILLE[random.below(PER_MILLE.length)] as number;
  return {
    sectorBytes: random.below(2) === 0 ? 512 : 4096,
    keepsLength: random.below(3) === 0,
    lives: (each) => each.below(1000) < perMille,
  };
}

/** No power loss: only the process was killed. */
export const KEEP_UNSYNCED_WRITES: PowerLossModel = { sectorBytes: 4096, keepsLength: true, lives: () => true };

/** The worst power loss. */
export const LOSE_UNSYNCED_WRITES: PowerLossModel = { sectorBytes: 4096, keepsLength: false, lives: () => false };
