/**
 * The subset of WebAssembly's binary format that the coder needs (WebAssembly Core Specification 2.0, chapter 5). An
 * instruction is a function that takes the code of its operands, as in the folded text format.
 */
export type WasmCode = readonly number[];

/** Node.js has WebAssembly, but TypeScript declares it only for browsers. */
declare const WebAssembly: {
  Memory: new (limits: { initial: number }) => WasmMemory;
  Module: new (bytes: Uint8Array) => object;
  Instance: new (module: object, imports: object) => { exports: { run(argument: number): void } };
};

export interface WasmMemory {
  readonly buffer: ArrayBuffer;
}

const PAGE_BYTES = 65536;
const I32 = 0x7f;
const V128 = 0x7b;
const END = 0x0b;
/** Addresses of vectors are multiples of 2 to this power. */
const ALIGNMENT = 4;

/** A number that is not negative, in LEB128. The last byte is below 64, so it is the same signed and unsigned. */
const leb128 = (value: number): WasmCode => (value < 64 ? [value] : [0x80 | (value & 0x7f), ...leb128(value >>> 7)]);
const sized = (bytes: WasmCode): WasmCode => [...leb128(bytes.length), ...bytes];
const name = (text: string): WasmCode => sized([...Buffer.from(text)]);
const operator =
  (...opcode: WasmCode) =>
  (...operands: WasmCode[]): WasmCode => [...operands.flat(), ...opcode];
const simd = (opcode: number) => operator(0xfd, ...leb128(opcode));

export const wasmLocal = {
  get: (index: number): WasmCode => [0x20, index],
  set: (index: number, value: WasmCode): WasmCode => [...value, 0x21, index],
};

export const wasmI32 = {
  const: (value: number): WasmCode => [0x41, ...leb128(value)],
  add: operator(0x6a),
  lessThan: operator(0x49),
};

export const wasmV128 = {
  load: (base: WasmCode, offset: number): WasmCode => [...simd(0x00)(base), ALIGNMENT, ...leb128(offset)],
  store: (base: WasmCode, offset: number, value: WasmCode): WasmCode => [
    ...simd(0x0b)(base, value),
    ALIGNMENT,
    ...leb128(offset),
  ],
  /** Uses each byte of the second operand as an index into the first. */
  swizzle: simd(0x0e),
  splatByte: simd(0x0f),
  and: simd(0x4e),
  xor: simd(0x51),
  /** Shifts each pair of bytes to the right. */
  shiftRight16: simd(0x8d),
};

/** Runs `body` once, and again as long as `condition` holds. */
export function wasmDoWhile(body: readonly WasmCode[], condition: WasmCode): WasmCode {
  return [0x03, 0x40, ...body.flat(), ...condition, 0x0d, 0, END];
}

export function createWasmMemory(bytes: number): WasmMemory {
  return new WebAssembly.Memory({ initial: Math.ceil(bytes / PAGE_BYTES) });
}

/** Compiles a function that works on `memory`. Its locals are its argument, the integers, and then the vectors. */
export function compileWasmFunction(
  memory: WasmMemory,
  integers: number,
  vectors: number,
  body: readonly WasmCode[],
): (argument: number) => void {
  const section = (id: number, entry: WasmCode): WasmCode => [id, ...sized([1, ...entry])];
  const bytes = [
    [0, ...Buffer.from('asm'), 1, 0, 0, 0],
    section(1, [0x60, 1, I32, 0]), // the type of the function
    section(2, [...name('coder'), ...name('memory'), 2, 0, 1]), // the import
    section(3, [0]), // the function has that type
    section(7, [...name('run'), 0, 0]), // the export
    section(10, sized([2, integers, I32, vectors, V128, ...body.flat(), END])), // its locals and code
  ].flat();
  return new WebAssembly.Instance(new WebAssembly.Module(Uint8Array.from(bytes)), { coder: { memory } }).exports.run;
}
