import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { brotliCompressSync, constants, gzipSync } from 'node:zlib';
import { build } from 'esbuild';

const DIRECTORY = import.meta.dirname;
const ROOT = join(DIRECTORY, '../..');
const WEB = join(DIRECTORY, 'dist/web');

/** The page shares rules with the shell. This leaves out the modules beside them, which may need Node.js. */
const onlyUsedModules = {
  name: 'only-used-modules',
  setup({ onResolve, onLoad }) {
    const shared = (path) => ({ path, namespace: 'shared', sideEffects: false });
    onResolve({ filter: /^node:/ }, ({ path }) => ({ path, external: true, sideEffects: false }));
    // PERF: `resolve` of esbuild takes minutes for all imports, and the namespace keeps those of libraries out of this hook.
    onResolve({ filter: /^@rfs\// }, ({ path }) => shared(fileURLToPath(import.meta.resolve(path))));
    onResolve({ filter: /^\./, namespace: 'shared' }, ({ path, importer }) => shared(join(dirname(importer), path)));
    onLoad({ filter: /./, namespace: 'shared' }, ({ path }) => ({
      contents: readFileSync(path),
      resolveDir: dirname(path),
    }));
  },
};

rmSync(WEB, { recursive: true, force: true });
const { metafile } = await build({
  entryPoints: { app: join(DIRECTORY, 'src/page/main.tsx'), style: join(DIRECTORY, 'src/page/styles/main.css') },
  outdir: join(WEB, 'assets'),
  entryNames: '[name]-[hash]',
  chunkNames: '[name]-[hash]',
  bundle: true,
  splitting: true,
  minify: true,
  metafile: true,
  format: 'esm',
  target: 'es2023',
  jsx: 'automatic',
  jsxImportSource: 'preact',
  alias: { hysnappy: join(DIRECTORY, 'snappy.js') },
  plugins: [onlyUsedModules],
  absWorkingDir: ROOT,
  logLevel: 'warning',
});
const forNode = Object.values(metafile.outputs).flatMap(({ imports }) => imports.filter(({ external }) => external));
if (forNode.length > 0) throw new Error(`The console's page needs ${forNode[0].path}, which browsers do not have.`);
// tools/release finds the bundled packages in this file.
writeFileSync(join(DIRECTORY, 'dist/metafile.json'), JSON.stringify(metafile));

const outputs = Object.entries(metafile.outputs).map(([path, { entryPoint }]) => ({
  path: join(ROOT, path),
  entryPoint,
}));
const outputOf = (source) => outputs.find(({ entryPoint }) => entryPoint === `features/console/${source}`).path;
const address = (path) => `/${relative(WEB, path)}`;
// What the script imports is fetched together with it, not after it has been read.
const { imports } = metafile.outputs[relative(ROOT, outputOf('src/page/main.tsx'))];
const preloads = imports
  .filter(({ kind }) => kind === 'import-statement')
  .map(({ path }) => `<link rel="modulepreload" href="${address(join(ROOT, path))}" />`);
cpSync(join(DIRECTORY, 'public'), WEB, { recursive: true });
const page = readFileSync(join(DIRECTORY, 'public/index.html'), 'utf8')
  .replace('{style}', address(outputOf('src/page/styles/main.css')))
  .replace('{script}', address(outputOf('src/page/main.tsx')))
  .replace('{preloads}', preloads.join('\n    '));
writeFileSync(join(WEB, 'index.html'), page);

// Namenodes send these to browsers that take them, and compress nothing themselves.
for (const path of [...outputs.map((output) => output.path), join(WEB, 'index.html')]) {
  mkdirSync(dirname(path), { recursive: true });
  const bytes = readFileSync(path);
  writeFileSync(`${path}.gz`, gzipSync(bytes, { level: 9 }));
  writeFileSync(`${path}.br`, brotliCompressSync(bytes, { params: { [constants.BROTLI_PARAM_QUALITY]: 10 } }));
}
