import { MAX_INTERNAL_BLOCKS } from '@rfs/protocol/erasure-coding';
import { type GaloisMatrix, gfMultiply } from './galois.js';
import {
  compileWasmFunction,
  createWasmMemory,
  type WasmMemory,
  wasmDoWhile,
  wasmI32,
  wasmLocal,
  wasmV128,
} from './wasm-assembler.js';

/**
 * Bytes of one internal block, in pieces. A cell that is shorter than the others of its stripe is padded with zeros.
 */
export type StripeCell = readonly Uint8Array[];

const VECTOR_BYTES = 16;
/** PERF: cells are copied in and out in slices that stay in the CPU cache. */
const SLICE_BYTES = 16 * 1024;
/** The memory has two tables for each factor of the matrix, and then a slice for each input and output. */
const TABLES_BYTES = MAX_INTERNAL_BLOCKS * MAX_INTERNAL_BLOCKS * 2 * VECTOR_BYTES;
/** PERF: slices whose distance is a power of two would compete for the same lines of the cache. */
const sliceAt = (slot: number): number => TABLES_BYTES + slot * (SLICE_BYTES + 192);

let memory: WasmMemory | undefined;
/** Compiled kernels, keyed by matrix size. */
const kernels = new Map<string, (lengthBytes: number) => void>();

/**
 * Multiplies cells by a matrix: byte n of output r is the sum of matrix[r][j] times byte n of input j. A product is
 * looked up in two tables, one for each half of the byte, for 16 bytes at once (Plank, Greenan and Miller, "Screaming
 * Fast Galois Field Arithmetic Using Intel SIMD Instructions", FAST 2013).
 */
export class CellMatrixMultiplier {
  private readonly rows: number;
  private readonly tables: Uint8Array;
  private readonly heap: Uint8Array;
  private readonly kernel: (lengthBytes: number) => void;
  /** PERF: new memory for each stripe would take as long as the multiplication. */
  private results = Buffer.alloc(0);

  /** @param matrix has at most MAX_INTERNAL_BLOCKS rows and columns */
  constructor(matrix: GaloisMatrix) {
    memory ??= createWasmMemory(sliceAt(2 * MAX_INTERNAL_BLOCKS));
    this.heap = new Uint8Array(memory.buffer);
    this.rows = matrix.length;
    const table = (factor: number, shift: number) =>
      Array.from({ length: 16 }, (_, n) => gfMultiply(factor, n << shift));
    const byColumn = matrix[0]!.flatMap((_, column) => matrix.map((row) => row[column]!));
    this.tables = Uint8Array.from(byColumn.flatMap((factor) => [...table(factor, 0), ...table(factor, 4)]));
    const columns = matrix[0]!.length;
    const size = `${this.rows}x${columns}`;
    this.kernel = kernels.get(size) ?? compileKernel(memory, this.rows, columns);
    kernels.set(size, this.kernel);
  }

  /** Returns `lengthBytes` bytes for each row of the matrix. They are valid until the next call. */
  apply(inputs: readonly StripeCell[], lengthBytes: number): Buffer[] {
    const { heap } = this;
    heap.set(this.tables);
    const cursors = inputs.map((cell) => new CellCursor(cell));
    if (this.results.length < this.rows * lengthBytes) this.results = Buffer.allocUnsafeSlow(this.rows * lengthBytes);
    const outputs = Array.from({ length: this.rows }, (_, row) =>
      this.results.subarray(row * lengthBytes, (row + 1) * lengthBytes),
    );
    for (let done = 0; done < lengthBytes; done += SLICE_BYTES) {
      const bytes = Math.min(SLICE_BYTES, lengthBytes - done);
      for (let column = 0; column < cursors.length; column++) cursors[column]!.copyTo(heap, sliceAt(column), bytes);
      this.kernel(bytes);
      for (let row = 0; row < outputs.length; row++) {
        const at = sliceAt(cursors.length + row);
        outputs[row]!.set(heap.subarray(at, at + bytes), done);
      }
    }
    return outputs;
  }
}

class CellCursor {
  private readonly cell: StripeCell;
  private index = 0;
  private offset = 0;

  constructor(cell: StripeCell) {
    this.cell = cell;
  }

  /** Copies the next bytes of the cell, and zeros after its end. */
  copyTo(target: Uint8Array, start: number, lengthBytes: number): void {
    const end = start + lengthBytes;
    let at = start;
    while (at < end && this.index < this.cell.length) {
      const piece = this.cell[this.index]!;
      const bytes = Math.min(end - at, piece.length - this.offset);
      target.set(new Uint8Array(piece.buffer, piece.byteOffset + this.offset, bytes), at);
      at += bytes;
      this.offset += bytes;
      if (this.offset < piece.length) continue;
      this.index++;
      this.offset = 0;
    }
    if (at < end) target.fill(0, at, end);
  }
}

/**
 * For each vector of the slice, an inner loop goes over the inputs and adds their products to one sum for each row.
 * PERF: V8 would do all loads of an unrolled loop first, and run out of registers.
 */
function compileKernel(heap: WasmMemory, rows: number, columns: number): (lengthBytes: number) => void {
  const [length, at, input, tables, mask, low, high, firstSum] = [0, 1, 2, 3, 4, 5, 6, 7];
  const { get, set } = wasmLocal;
  const sums = Array.from({ length: rows }, (_, row) => firstSum + row);
  const advance = (pointer: number, bytes: number) => set(pointer, wasmI32.add(get(pointer), wasmI32.const(bytes)));
  const lookUp = (table: number, half: number) =>
    wasmV128.swizzle(wasmV128.load(get(tables), table * VECTOR_BYTES), get(half));
  const addInput = [
    set(low, wasmV128.load(get(input), sliceAt(0))),
    set(high, wasmV128.and(wasmV128.shiftRight16(get(low), wasmI32.const(4)), get(mask))),
    set(low, wasmV128.and(get(low), get(mask))),
    ...sums.map((sum, row) =>
      set(sum, wasmV128.xor(get(sum), wasmV128.xor(lookUp(2 * row, low), lookUp(2 * row + 1, high)))),
    ),
    advance(input, sliceAt(1) - sliceAt(0)),
    advance(tables, 2 * rows * VECTOR_BYTES),
  ];
  const computeVector = [
    set(input, get(at)),
    set(tables, wasmI32.const(0)),
    ...sums.map((sum) => set(sum, wasmV128.xor(get(mask), get(mask)))),
    wasmDoWhile(addInput, wasmI32.lessThan(get(tables), wasmI32.const(2 * rows * columns * VECTOR_BYTES))),
    ...sums.map((sum, row) => wasmV128.store(get(at), sliceAt(columns + row), get(sum))),
    advance(at, VECTOR_BYTES),
  ];
  const body = [
    set(mask, wasmV128.splatByte(wasmI32.const(0x0f))),
    wasmDoWhile(computeVector, wasmI32.lessThan(get(at), get(length))),
  ];
  return compileWasmFunction(heap, mask - at, firstSum - mask + rows, body);
}
