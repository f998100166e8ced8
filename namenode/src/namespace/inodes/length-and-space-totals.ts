/**
 * Totals of bytes have two parts, so that they stay exact for a directory of any size: a low part that is less than
 * this number, and a high part that counts multiples of it. Both parts are non-negative.
 */
export const BYTE_TOTAL_CARRY_BASE = 2 ** 52;

/** The lengths of files, with each byte counted once, and the space that they use with all replicas. */
export interface LengthAndSpaceTotals {
  lengthBytes: number;
  spaceBytes: number;
  /** The high parts of both totals. */
  lengthHigh: number;
  spaceHigh: number;
}

/** Adds to each sum. The amount must be less than 2^52. */
export function addToLengthAndSpace(sums: LengthAndSpaceTotals, lengthBytes: number, spaceBytes: number): void {
  sums.lengthBytes += lengthBytes;
  sums.spaceBytes += spaceBytes;
  if (isLow(sums.lengthBytes) && isLow(sums.spaceBytes)) return;
  const length = Math.floor(sums.lengthBytes / BYTE_TOTAL_CARRY_BASE);
  const space = Math.floor(sums.spaceBytes / BYTE_TOTAL_CARRY_BASE);
  sums.lengthHigh += length;
  sums.lengthBytes -= length * BYTE_TOTAL_CARRY_BASE;
  sums.spaceHigh += space;
  sums.spaceBytes -= space * BYTE_TOTAL_CARRY_BASE;
}

/** Adds other totals (1) or subtracts them (-1). */
export function mergeLengthAndSpace(sums: LengthAndSpaceTotals, others: LengthAndSpaceTotals, sign: 1 | -1): void {
  sums.lengthHigh += sign * others.lengthHigh;
  sums.spaceHigh += sign * others.spaceHigh;
  addToLengthAndSpace(sums, sign * others.lengthBytes, sign * others.spaceBytes);
}

/** The total length, rounded to the nearest number. */
export function totalLengthBytes({ lengthHigh, lengthBytes }: LengthAndSpaceTotals): number {
  return lengthHigh * BYTE_TOTAL_CARRY_BASE + lengthBytes;
}

/** The total space, rounded to the nearest number. */
export function totalSpaceConsumed({ spaceHigh, spaceBytes }: LengthAndSpaceTotals): number {
  return spaceHigh * BYTE_TOTAL_CARRY_BASE + spaceBytes;
}

export function areLengthAndSpaceZero({
  lengthBytes,
  spaceBytes,
  lengthHigh,
  spaceHigh,
}: LengthAndSpaceTotals): boolean {
  return lengthBytes === 0 && spaceBytes === 0 && lengthHigh === 0 && spaceHigh === 0;
}

function isLow(bytes: number): boolean {
  return bytes >= 0 && bytes < BYTE_TOTAL_CARRY_BASE;
}

/** The portion of a directory's totals to which one storage policy applies. */
export class StoragePolicyUsage implements LengthAndSpaceTotals {
  readonly policy: number;
  lengthBytes = 0;
  spaceBytes = 0;
  lengthHigh = 0;
  spaceHigh = 0;

  constructor(policy: number) {
    this.policy = policy;
  }
}
