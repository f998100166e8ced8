import { nativePackageRequire } from './native-require.js';

type Koffi = typeof import('koffi');

/**
 * The FFI library, for system calls that must also work without a C compiler. PERF: it is loaded at the first call,
 * because only daemons and Kerberos need it.
 */
export function loadKoffi(): Koffi {
  return nativePackageRequire()('koffi') as Koffi;
}
