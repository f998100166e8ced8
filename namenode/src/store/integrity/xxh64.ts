import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { nativePackageRequire } from '@rfs/base/system';

/** The exports of the WebAssembly module of the package xxhash-wasm. */
interface XxhashModule {
  readonly mem: { readonly buffer: ArrayBuffer; grow(pages: number): number };
  xxh64(offset: number, lengthBytes: number, seed: bigint): bigint;
}

/** The types of Node.js do not declare this global. */
declare const WebAssembly: {
  readonly Module: new (code: Uint8Array) => object;
  readonly Instance: new (module: object) => { readonly exports: XxhashModule };
};

const PAGE_BYTES = 64 << 10;

/** XXH64 with seed 0 (https://github.com/Cyan4973/xxHash/blob/dev/doc/xxhash_spec.md). */
export class Xxh64 {
  private readonly module: XxhashModule;
  private memory: Uint8Array;

  constructor() {
    // The package's own loader is asynchronous, but stores are opened synchronously.
    const file = join(nativePackageRequire().resolve('xxhash-wasm'), '../../workerd/xxhash.wasm');
    this.module = new WebAssembly.Instance(new WebAssembly.Module(readFileSync(file))).exports;
    this.memory = new Uint8Array(this.module.mem.buffer);
  }

  /** The memory into which the caller writes the input. It has at least `lengthBytes`, and is valid until the next call. */
  input(lengthBytes: number): Uint8Array {
    if (lengthBytes > this.memory.length) {
      this.module.mem.grow(Math.ceil((lengthBytes - this.memory.length) / PAGE_BYTES));
      this.memory = new Uint8Array(this.module.mem.buffer);
    }
    return this.memory;
  }

  /** The hash of the first `lengthBytes` of the input, as a signed 64-bit integer. */
  hash(lengthBytes: number): bigint {
    return this.module.xxh64(0, lengthBytes, 0n);
  }
}
