import type { StoreReader } from '@rfs/base/store';

/** An order-dependent hash of rows. Different rows collide with a chance of 1 in 2^52. */
export class StateHash {
  private a = 0x811c9dc5;
  private b = 0x1b873593;

  get value(): number {
    return (this.a >>> 0) * 0x100000 + ((this.b >>> 0) & 0xfffff);
  }

  add(key: Uint8Array, value: Uint8Array): void {
    this.mix(key);
    this.mix(value);
  }

  private mix(bytes: Uint8Array): void {
    let { a, b } = this;
    a = Math.imul(a ^ bytes.length, 0x01000193);
    for (let i = 0; i < bytes.length; i++) {
      const byte = bytes[i] as number;
      a = Math.imul(a ^ byte, 0x01000193);
      b = Math.imul(b ^ byte, 0x85ebca6b);
      b ^= b >>> 13;
    }
    this.a = a;
    this.b = b;
  }
}

/**
 * The hash of all rows of a store, computed in one synchronous scan. Namenodes with the same applied index must agree.
 */
export function stateHash(store: StoreReader): number {
  const hash = new StateHash();
  store.range(Uint8Array.of(0), Uint8Array.of(0xff), (key, value) => {
    hash.add(key, value);
    return true;
  });
  return hash.value;
}
