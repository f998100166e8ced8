import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { ReleaseError, runAndCaptureStdout, withTemporaryDirectory } from '../project.js';
import { lmdbBinaryPath, lmdbCompilerArguments } from './lmdb.js';

/** The directory of the addon, in the clone and in the package. */
const ADDON_DIRECTORY = 'common/base/native';

/** The oldest glibc that Node.js 26 supports is 2.28. */
const GLIBC_MINOR = 28;
/** The last number of each series of symbol versions in RHEL 8, which has that glibc and the C++ library of GCC 8. */
const NEWEST_VERSIONS: Readonly<Record<string, number>> = { GLIBC_2: GLIBC_MINOR, 'GLIBCXX_3.4': 25, 'CXXABI_1.3': 11 };
const BINARY = /\.(node|so(\.\d+)*)$/;
const NOT_LOADED_WITH_GLIBC = /musl|\/@lmdb\//;
/** Zig's name for each architecture of Node.js. */
const ARCHITECTURES = { x64: 'x86_64', arm64: 'aarch64' };

/** Why the addons cannot be prebuilt on this machine, with the next step. Undefined if they can. */
export function missingAddonTool(): string | undefined {
  if (spawnSync('zig', ['version']).status !== 0)
    return 'zig is not on the PATH. Run: PATH=$(bash tools/release/zig.sh):$PATH';
  if (spawnSync('readelf', ['--version']).status !== 0) return 'readelf is not on the PATH. Install binutils.';
  return undefined;
}

/**
 * Compiles rfs's addon and that of lmdb for Linux on x64 and arm64.
 * @returns the content of each binary, by its path in the package
 * @throws ReleaseError if a binary needs a symbol that glibc 2.28 lacks
 */
export function prebuildAddons(): Record<string, Uint8Array> {
  return withTemporaryDirectory((directory) =>
    Object.fromEntries(
      Object.entries(ARCHITECTURES).flatMap(([architecture, target]) => {
        const options = ['-target', `${target}-linux-gnu.2.${GLIBC_MINOR}`, '-mcpu=baseline', '-s'];
        const name = `rfs-linux-${architecture}.node`;
        const [addon, lmdb] = [join(directory, name), join(directory, `lmdb-${architecture}.node`)];
        runAndCaptureStdout('sh', [`${ADDON_DIRECTORY}/compile.sh`, addon, 'zig', 'cc', ...options]);
        runAndCaptureStdout('zig', ['c++', ...options, ...lmdbCompilerArguments(), '-o', lmdb]);
        return [
          [`${ADDON_DIRECTORY}/${name}`, readPortableBinary(addon)],
          [lmdbBinaryPath(architecture), readPortableBinary(lmdb)],
        ];
      }),
    ),
  );
}

function readPortableBinary(path: string): Uint8Array {
  const unavailable = findNonPortableSymbols(runAndCaptureStdout('readelf', ['--dyn-syms', '--wide', path]));
  if (unavailable.length === 0) return readFileSync(path);
  throw new ReleaseError(
    `${basename(path)} needs ${unavailable.join(', ')}, which glibc 2.${GLIBC_MINOR} lacks. Use syscall() or an older function.`,
  );
}

/**
 * Installs packages for each architecture, and checks the binaries that they would load on a system with glibc.
 * @throws ReleaseError if a binary needs newer libraries than those of RHEL 8
 */
export function checkNativeDependencies(tarballs: readonly string[]): void {
  const faults = Object.keys(ARCHITECTURES).flatMap((architecture) =>
    withTemporaryDirectory((directory) => {
      const system = [`--cpu=${architecture}`, '--os=linux', '--libc=glibc'];
      const options = ['--prefix=.', '--ignore-scripts', '--legacy-peer-deps', '--no-audit', '--include=optional'];
      runAndCaptureStdout('npm', ['install', ...options, ...system, ...tarballs], directory);
      return readdirSync(directory, { recursive: true, encoding: 'utf8' })
        .filter((path) => BINARY.test(path) && !NOT_LOADED_WITH_GLIBC.test(path))
        .flatMap((path) => {
          const versions = findTooNewVersions(runAndCaptureStdout('readelf', ['--version-info', path], directory));
          return versions.length === 0 ? [] : [`${path} needs ${versions.join(', ')}.`];
        });
    }),
  );
  if (faults.length > 0)
    throw new ReleaseError(
      `${faults.join('\n')}\nRHEL 8 lacks these. Use another version of the package, or compile it like lmdb.`,
    );
}

/**
 * The versions of the C and C++ libraries that a binary needs, and that RHEL 8 lacks.
 * @param table the output of `readelf --version-info`
 */
export function findTooNewVersions(table: string): string[] {
  return [...table.matchAll(/Name: (GLIBC_2|GLIBCXX_3\.4|CXXABI_1\.3)\.(\d+)/g)]
    .filter(([, series, number]) => Number(number) > NEWEST_VERSIONS[series!]!)
    .map(([, series, number]) => `${series}.${number}`);
}

/**
 * The symbols that a binary needs, and that neither Node-API nor the oldest supported glibc has. The linker leaves a
 * symbol that it does not find without a version, and reports no error, because the binary is a shared library.
 * @param table the output of `readelf --dyn-syms --wide`
 */
export function findNonPortableSymbols(table: string): string[] {
  const needed = Array.from(table.matchAll(/ GLOBAL +DEFAULT +UND +(\S+)/g), ([, symbol]) => symbol!);
  if (needed.length === 0) throw new ReleaseError('readelf lists no needed symbols. Use that of GNU binutils.');
  const isInGlibc = (symbol: string): boolean => Number(/@GLIBC_2\.(\d+)/.exec(symbol)?.[1]) <= GLIBC_MINOR;
  return needed.filter((symbol) => !symbol.startsWith('napi_') && !isInGlibc(symbol));
}
