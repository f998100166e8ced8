/**
 * Totals of bytes have two parts, so that they stay exact for a directory of any size: a low part that is less than
 * this number, and a high part that counts multiples of it. Both parts are non-negative.
 */
export const LOW_BYTES = 2 ** 52;

/** The lengths of files, with each byte counted once, and the space that they use with all replicas. */
export interface ByteCounts {
  lengthBytes: number;
  spaceBytes: number;
  /** The high parts of both totals. */
  lengthHigh: number;
  spaceHigh: number;
}

/** Adds to each sum. The amount must be less than 2^52. */
export function addBytes(sums: ByteCounts, lengthBytes: number, spaceBytes: number): void {
  sums.lengthBytes += lengthBytes;
  sums.spaceBytes += spaceBytes;
  if (isLow(sums.lengthBytes) && isLow(sums.spaceBytes)) return;
  const length = Math.floor(sums.lengthBytes / LOW_BYTES);
  const space = Math.floor(sums.spaceBytes / LOW_BYTES);
  sums.lengthHigh += length;
  sums.lengthBytes -= length * LOW_BYTES;
  sums.spaceHigh += space;
  sums.spaceBytes -= space * LOW_BYTES;
}

/** Adds other totals (1) or subtracts them (-1). */
export function addAll(sums: ByteCounts, others: ByteCounts, sign: 1 | -1): void {
  sums.lengthHigh += sign * others.lengthHigh;
  sums.spaceHigh += sign * others.spaceHigh;
  addBytes(sums, sign * others.lengthBytes, sign * others.spaceBytes);
}

/** The total length, rounded to the nearest number. */
export function totalLength({ lengthHigh, lengthBytes }: ByteCounts): number {
  return lengthHigh * LOW_BYTES + lengthBytes;
}

/** The total space, rounded to the nearest number. */
export function totalSpace({ spaceHigh, spaceBytes }: ByteCounts): number {
  return spaceHigh * LOW_BYTES + spaceBytes;
}

export function isZero({ lengthBytes, spaceBytes, lengthHigh, spaceHigh }: ByteCounts): boolean {
  return lengthBytes === 0 && spaceBytes === 0 && lengthHigh === 0 && spaceHigh === 0;
}

function isLow(bytes: number): boolean {
  return bytes >= 0 && bytes < LOW_BYTES;
}

/** The portion of a directory's totals to which one storage policy applies. */
export class PolicyUsage implements ByteCounts {
  readonly policy: number;
  lengthBytes = 0;
  spaceBytes = 0;
  lengthHigh = 0;
  spaceHigh = 0;

  constructor(policy: number) {
    this.policy = policy;
  }
}
