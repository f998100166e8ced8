import { assert } from '@rfs/base/assert';

/** Arithmetic in GF(256) with the polynomial of ISA-L and Hadoop. Addition is XOR. */
const POLYNOMIAL = 0x11d;

/** Rows of elements of the field. */
export type GaloisMatrix = readonly (readonly number[])[];

/** POWERS[n] is 2 to the power of n. Every element except 0 is such a power. */
const POWERS = new Uint8Array(255);
const LOGARITHMS = new Uint8Array(256);
for (let n = 0, power = 1; n < 255; n++) {
  POWERS[n] = power;
  LOGARITHMS[power] = n;
  power = power < 128 ? power << 1 : (power << 1) ^ POLYNOMIAL;
}

export function gfMultiply(a: number, b: number): number {
  return a === 0 || b === 0 ? 0 : POWERS[(LOGARITHMS[a]! + LOGARITHMS[b]!) % 255]!;
}

/** 1 divided by `a`, which must not be 0. */
export function gfReciprocal(a: number): number {
  return POWERS[(255 - LOGARITHMS[a]!) % 255]!;
}

export function identityMatrix(size: number): number[][] {
  return Array.from({ length: size }, (_, row) => Array.from({ length: size }, (_, column) => Number(row === column)));
}

export function multiplyMatrices(left: GaloisMatrix, right: GaloisMatrix): GaloisMatrix {
  return left.map((row) =>
    right[0]!.map((_, column) => row.reduce((sum, factor, at) => sum ^ gfMultiply(factor, right[at]![column]!), 0)),
  );
}

/** The inverse of a square matrix, by Gauss-Jordan elimination. */
export function invertMatrix(matrix: GaloisMatrix): GaloisMatrix {
  const size = matrix.length;
  let rows = identityMatrix(size).map((unit, at) => [...matrix[at]!, ...unit]);
  for (let column = 0; column < size; column++) {
    const found = rows.findIndex((row, at) => at >= column && row[column] !== 0);
    assert(found >= 0, 'the matrix has an inverse');
    const scale = gfReciprocal(rows[found]![column]!);
    const pivot = rows[found]!.map((value) => gfMultiply(value, scale));
    rows[found] = rows[column]!;
    rows = rows.map((row) => row.map((value, at) => value ^ gfMultiply(row[column]!, pivot[at]!)));
    rows[column] = pivot;
  }
  return rows.map((row) => row.slice(size));
}
