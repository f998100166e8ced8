// The packages that read Java's keystores stay outside the bundles, because they are large and most processes read only
// PEM. They are optional in the published client, where these functions throw if one is missing.
import { nativePackageRequire } from '../system/index.js';

/** Loads the reader of JKS. */
export function loadJks(): typeof import('jks-js') {
  return nativePackageRequire()('jks-js');
}

/** Loads the reader of PKCS12 and ASN.1. */
export function loadForge(): typeof import('node-forge') {
  return nativePackageRequire()('node-forge');
}

/** The file that `loadForge` loads, for another thread. */
export function forgePath(): string {
  return nativePackageRequire().resolve('node-forge');
}
