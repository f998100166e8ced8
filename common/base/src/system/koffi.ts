import { createRequire } from 'node:module';

type Koffi = typeof import('koffi');

/**
 * The FFI library, for system calls that must also work without a C compiler. PERF: it is loaded at the first call,
 * because only daemons need it.
 */
export function loadKoffi(): Koffi {
  return createRequire(import.meta.url)('koffi') as Koffi;
}
