import { assert } from '@rfs/base/assert';
import { type ErasureCodingPolicy, MAX_CELL_BYTES, MAX_INTERNAL_BLOCKS } from '@rfs/protocol/erasure-coding';
import { refusalError } from '@rfs/protocol/exceptions';
import { CellMatrixMultiplier, type StripeCell } from './cell-multiplier.js';
import { type GaloisMatrix, gfReciprocal, identityMatrix, invertMatrix, multiplyMatrices } from './galois.js';

/** The cells of one stripe, by the index of their internal block. */
export type Stripe = ReadonlyMap<number, StripeCell>;

/** Encodes and decodes the stripes of one policy, with the same bytes as Hadoop's RSRawEncoder and XORRawEncoder. */
export class ErasureCoder {
  private readonly dataUnits: number;
  /** Row i computes internal block i from the internal data blocks. */
  private readonly generator: GaloisMatrix;
  /** Cached multipliers, keyed by the indices of sources and targets. */
  private readonly multipliers = new Map<string, CellMatrixMultiplier>();

  /** Throws like requireSupportedEcCodec. */
  constructor(policy: ErasureCodingPolicy) {
    requireSupportedEcCodec(policy);
    this.dataUnits = policy.dataUnits;
    this.generator = [...identityMatrix(policy.dataUnits), ...parityRows(policy)];
  }

  /**
   * Computes the cells of the internal blocks `targets` from those of any other `dataUnits` internal blocks. So it both
   * encodes and decodes. Each result has `lengthBytes` bytes, and is valid until the next call with the same sources
   * and targets.
   */
  compute(sources: Stripe, targets: readonly number[], lengthBytes: number): Buffer[] {
    assert(sources.size === this.dataUnits, 'a stripe is computed from as many internal blocks as it has data units');
    const indices = [...sources.keys()].sort((a, b) => a - b);
    const key = `${indices}>${targets}`;
    const rowsOf = (units: readonly number[]) => units.map((index) => this.generator[index]!);
    const multiplier =
      this.multipliers.get(key) ??
      new CellMatrixMultiplier(multiplyMatrices(rowsOf(targets), invertMatrix(rowsOf(indices))));
    this.multipliers.set(key, multiplier);
    const cells = indices.map((index) => sources.get(index)!);
    return multiplier.apply(cells, lengthBytes);
  }

  /** True if the cells computed from `sources` equal `expected`. */
  agrees(sources: Stripe, expected: Stripe, lengthBytes: number): boolean {
    const computed = this.compute(sources, [...expected.keys()], lengthBytes);
    return [...expected.values()].every((cell, at) => equalsPadded(computed[at]!, cell));
  }
}

function equalsPadded(bytes: Buffer, cell: StripeCell): boolean {
  let at = 0;
  for (const piece of cell) {
    if (bytes.compare(piece, 0, piece.length, at, at + piece.length) !== 0) return false;
    at += piece.length;
  }
  return bytes.subarray(at).equals(Buffer.alloc(bytes.length - at));
}

/** Throws UnsupportedOperationException for a policy that is not implemented. */
export function requireSupportedEcCodec({
  name,
  codec,
  dataUnits,
  parityUnits,
  cellSizeBytes,
}: ErasureCodingPolicy): void {
  const refuse = (reason: string) =>
    refusalError('UnsupportedOperationException', `The erasure coding policy ${name} ${reason}`);
  if (dataUnits < 1 || parityUnits < 1 || dataUnits + parityUnits > MAX_INTERNAL_BLOCKS) {
    throw refuse(`has ${dataUnits} data units and ${parityUnits} parity units, which is no block group.`);
  }
  if (cellSizeBytes < 1 || cellSizeBytes > MAX_CELL_BYTES) throw refuse(`has cells of ${cellSizeBytes} bytes.`);
  if (codec !== 'rs' && (codec !== 'xor' || parityUnits > 1)) {
    throw refuse(
      `has the codec ${codec}. rfs has only rs, and xor with one parity unit. ` +
        "Copy the file with Hadoop's client into a directory that has such a policy.",
    );
  }
}

function parityRows({ codec, dataUnits, parityUnits }: ErasureCodingPolicy): GaloisMatrix {
  if (codec === 'xor') return [new Array(dataUnits).fill(1)];
  // ISA-L's gf_gen_cauchy1_matrix. Any `dataUnits` rows of the generator are then independent.
  return Array.from({ length: parityUnits }, (_, row) =>
    Array.from({ length: dataUnits }, (_, column) => gfReciprocal((dataUnits + row) ^ column)),
  );
}
