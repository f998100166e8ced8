import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ReleaseError, runAndCaptureStdout, withTemporaryDirectory } from '../project.js';

/** The directory of the addon, in the clone and in the package. */
export const ADDON_DIRECTORY = 'common/base/native';

/** The oldest glibc that Node.js 20 supports is 2.28. */
const GLIBC_MINOR = 28;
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
 * Compiles the addon for Linux on x64 and arm64.
 * @returns the content of each binary, by its path in the package
 * @throws ReleaseError if a binary needs a symbol that glibc 2.28 lacks
 */
export function prebuildAddons(): Record<string, Uint8Array> {
  return withTemporaryDirectory((directory) =>
    Object.fromEntries(
      Object.entries(ARCHITECTURES).map(([architecture, target]) => {
        const name = `rfs-linux-${architecture}.node`;
        const binary = join(directory, name);
        const compiler = ['zig', 'cc', '-target', `${target}-linux-gnu.2.${GLIBC_MINOR}`, '-mcpu=baseline', '-s'];
        runAndCaptureStdout('sh', [`${ADDON_DIRECTORY}/compile.sh`, binary, ...compiler]);
        const unavailable = findNonPortableSymbols(runAndCaptureStdout('readelf', ['--dyn-syms', '--wide', binary]));
        if (unavailable.length > 0) {
          throw new ReleaseError(
            `${name} needs ${unavailable.join(', ')}, which glibc 2.${GLIBC_MINOR} lacks. Use syscall() or an older function.`,
          );
        }
        return [`${ADDON_DIRECTORY}/${name}`, readFileSync(binary)];
      }),
    ),
  );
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
