// lmdb's own binaries need glibc 2.34, and its installation fails on an older system without a C++ compiler. So a package
// with prebuilt addons contains a copy of lmdb's JavaScript with other binaries, and depends only on lmdb's dependencies.
import { readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { REPOSITORY_ROOT, readManifest } from '../project.js';

/** The directory of lmdb in the clone. */
export const LMDB_SOURCE = 'node_modules/lmdb';
/** Its directory in the package, where the bundle finds it. */
const LMDB_COPY = 'tools/rfs/node_modules/lmdb';
const LIBLMDB = 'dependencies/lmdb/libraries/liblmdb';
const LZ4 = 'dependencies/lz4/lib';

const inClone = (path: string): string => join(LMDB_SOURCE, path);

function filesIn(directory: string, extension: string): string[] {
  return readdirSync(join(REPOSITORY_ROOT, inClone(directory)))
    .filter((name) => name.endsWith(extension))
    .map((name) => join(directory, name));
}

/** The path in the package at which lmdb looks for a binary, before it tries the package for the platform. */
export const lmdbBinaryPath = (architecture: string): string =>
  `${LMDB_COPY}/prebuilds/linux-${architecture}/node.napi.glibc.node`;

/** The sources and options of lmdb's binding.gyp, without V8's API, which would bind the binary to one version of Node.js. */
export function lmdbCompilerArguments(): string[] {
  const headers = [
    resolve(process.execPath, '../../include/node'),
    'node_modules/node-addon-api',
    ...[LIBLMDB, LZ4].map(inClone),
  ];
  const sources = [
    ...filesIn('src', '.cpp'),
    `${LIBLMDB}/mdb.c`,
    `${LIBLMDB}/midl.c`,
    `${LIBLMDB}/chacha8.c`,
    `${LZ4}/lz4.c`,
  ];
  return [
    ...['-O3', '-w', '-shared', '-fPIC', '-fvisibility=hidden', '-fno-exceptions', '-fno-strict-aliasing'],
    // Zig defines NDEBUG when it optimizes. LMDB's assertions detect damaged pages.
    ...['-UNDEBUG', '-DMDB_MAXKEYSIZE=0', '-DMDB_USE_ROBUST', '-DNAPI_DISABLE_CPP_EXCEPTIONS'],
    ...headers.map((directory) => `-I${directory}`),
    ...sources.map(inClone),
  ];
}

/** For each path of the copy in the package, the file or directory of the clone. */
export function copiedLmdbFiles(): Record<string, string> {
  const code = ['package.json', ...filesIn('.', '.js'), 'dist/index.cjs', 'util', 'dict'];
  const licenses = ['LICENSE', `${LIBLMDB}/LICENSE`, `${LIBLMDB}/COPYRIGHT`, `${LZ4}/LICENSE`];
  return Object.fromEntries([...code, ...licenses].map((path) => [join(LMDB_COPY, path), inClone(path)]));
}

/** The packages that the copy needs. They include lmdb's own binaries, for musl and macOS. */
export function lmdbDependencies(): string[] {
  const { dependencies, optionalDependencies } = readManifest(LMDB_SOURCE);
  return Object.keys({ ...dependencies, ...optionalDependencies });
}
