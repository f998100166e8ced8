// Part of `npm run build`: bundles the published client into dist/bundle, with what it needs of the private packages.
// dist/metafile.json says what that is. The licence notices and a test are made from it.
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';

const DIST = join(import.meta.dirname, 'dist');

/** The package has none of the project's compiled C files, and must not look for them outside of its directory. */
const withoutCompiledFiles = {
  name: 'without compiled files',
  setup: ({ onLoad }) =>
    onLoad({ filter: /base.dist.system.compiled\.js$/ }, () => ({
      contents: 'export const compiledFunctions = () => ({});',
    })),
};

rmSync(join(DIST, 'bundle'), { recursive: true, force: true });
const { metafile } = await build({
  absWorkingDir: join(import.meta.dirname, '../..'),
  entryPoints: { index: join(DIST, 'index.js'), testing: join(DIST, 'testing/index.js') },
  outdir: join(DIST, 'bundle'),
  bundle: true,
  splitting: true,
  format: 'esm',
  platform: 'node',
  target: 'node20',
  plugins: [withoutCompiledFiles],
  metafile: true,
  logLevel: 'warning',
});
writeFileSync(join(DIST, 'metafile.json'), JSON.stringify(metafile));
