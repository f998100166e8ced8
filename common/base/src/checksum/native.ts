import { nativePackageRequire } from '../system/index.js';
import { tableDrivenCrc32c } from './table-crc.js';

type Crc32 = typeof import('@node-rs/crc32');
type Blake = typeof import('@napi-rs/blake-hash');

/** The package's own types require a Buffer, but it takes any Uint8Array. */
interface BlakeHasher {
  update(bytes: Uint8Array): this;
  digestBuffer(): Buffer;
}

let crc: typeof tableDrivenCrc32c | undefined;
let blake: Blake['Blake3Hasher'] | undefined;

/**
 * CRC32C, continued from `initial`. PERF: packages with native code are loaded at their first use. Both together take
 * 50 ms of CPU time, a fifth of `rfs fs -ls`, which needs neither.
 */
export function nativeCrc32c(bytes: Uint8Array, initial?: number): number {
  crc ??= loadCrc();
  return crc(bytes, initial);
}

/** The package is missing in a user's bundle of the client, and has no binary for some platforms. */
function loadCrc(): typeof tableDrivenCrc32c {
  try {
    return (nativePackageRequire()('@node-rs/crc32') as Crc32).crc32c;
  } catch {
    return tableDrivenCrc32c;
  }
}

/** A new BLAKE3 hasher. */
export function createNativeBlake3(): BlakeHasher {
  blake ??= loadBlake();
  return new blake() as BlakeHasher;
}

function loadBlake(): Blake['Blake3Hasher'] {
  // The package identifies the C library with a diagnostic report. By default, that blocks the thread for a reverse DNS
  // lookup of each open socket.
  Object.assign(process.report, { excludeNetwork: true });
  return (nativePackageRequire()('@napi-rs/blake-hash') as Blake).Blake3Hasher;
}
