import { isAbsolute } from 'node:path';

/**
 * The `require` of the running file, for packages that stay outside bundles, such as those with native code. Bundlers must
 * not recognize the call: it has no import of `node:module`.
 */
export function nativePackageRequire(): NodeJS.Require {
  // In a CommonJS bundle, `import.meta.url` is undefined (esbuild) or names the source on the build machine (webpack).
  // Under `node --eval`, `__filename` is a global that names no file.
  const isCommonJs = typeof __filename === 'string' && isAbsolute(__filename);
  return process.getBuiltinModule('node:module').createRequire(isCommonJs ? __filename : import.meta.url);
}
