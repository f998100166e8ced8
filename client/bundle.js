// Part of `npm run build`: bundles the published client into dist/bundle, with what it needs of the private packages.
// dist/metafile.json says what that is. The licence notices and a test are made from it.
import { execFile } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';

const DIST = join(import.meta.dirname, 'dist');
const TSC = join(import.meta.dirname, '../node_modules/.bin/tsc');

/** The package does not have the native addon, and must not look for it outside of its directory. */
const withoutAddon = {
  name: 'without addon',
  setup: ({ onLoad }) =>
    onLoad({ filter: /base.dist.system.addon\.js$/ }, () => ({
      contents: 'export const addon = undefined, addonUnavailableReason = undefined;',
    })),
};

/** esbuild keeps the docstrings of members, and has no option to remove comments but keep lines. */
const withoutDocstrings = {
  name: 'without docstrings',
  setup: ({ onLoad }) =>
    onLoad({ filter: /common.(base|protocol|client).dist.*\.js$/ }, ({ path }) => ({
      contents: readFileSync(path, 'utf8').replace(/^ +\/\*\*\s.*?\*\/\n/gms, ''),
    })),
};

/** CommonJS has no shared chunks. A second copy of the client would have its own HdfsError. */
const withSharedClient = {
  name: 'with shared client',
  setup: ({ onResolve }) =>
    onResolve({ filter: /^\.\.\/connect\.js$/ }, () => ({ path: './index.cjs', external: true })),
};

const common = {
  absWorkingDir: join(import.meta.dirname, '..'),
  entryPoints: { index: join(DIST, 'index.js'), testing: join(DIST, 'testing/index.js') },
  outdir: join(DIST, 'bundle'),
  bundle: true,
  // Names and lines stay, so that stack traces are readable.
  minifySyntax: true,
  platform: 'node',
  target: 'node26',
  logLevel: 'warning',
};

rmSync(join(DIST, 'bundle'), { recursive: true, force: true });
const [{ metafile }] = await Promise.all([
  build({ ...common, format: 'esm', splitting: true, plugins: [withoutAddon, withoutDocstrings], metafile: true }),
  // For loaders that cannot require an ES module, such as that of Jest.
  build({
    ...common,
    format: 'cjs',
    outExtension: { '.js': '.cjs' },
    define: { 'import.meta.url': '__filename' },
    plugins: [withoutAddon, withoutDocstrings, withSharedClient],
  }),
  // The declaration files.
  promisify(execFile)(TSC, ['--project', join(import.meta.dirname, 'tsconfig.declarations.json')]),
]);
writeFileSync(join(DIST, 'metafile.json'), JSON.stringify(metafile));
