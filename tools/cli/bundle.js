// Part of `npm run build`: bundles the compiled modules of `rfs` into a few files in dist/bundle. A daemon starts more
// than twice as fast from them, because Node.js does not have to find and load hundreds of modules.
// Nothing is replaced or left out, so daemons run the same code as tests.
import { readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { build } from 'esbuild';

const DIRECTORY = join(import.meta.dirname, 'dist/bundle');
const started = new Date();

const common = {
  outdir: DIRECTORY,
  bundle: true,
  platform: 'node',
  target: 'node20',
  // These packages find their native binaries by their own location.
  external: JSON.parse(readFileSync(join(import.meta.dirname, 'external.json'), 'utf8')),
  metafile: true,
  absWorkingDir: join(import.meta.dirname, '../..'),
  logLevel: 'warning',
};

/** A script, because Node.js can keep its compiled code together with the functions that have run. */
const buildScript = () =>
  build({
    ...common,
    entryPoints: { rfs: join(import.meta.dirname, 'dist/main.js') },
    outExtension: { '.js': '.cjs' },
    format: 'cjs',
    // bin/rfs.js calls this function.
    banner: { js: '(function (require, address) {' },
    footer: { js: '})' },
    define: { 'import.meta.url': 'address' },
  });

/** Each thread and each further process starts from a file of its own, which the code names. */
const buildThreads = (...paths) =>
  build({
    ...common,
    entryPoints: Object.fromEntries(paths.map((path) => [basename(path, '.js'), join(import.meta.dirname, path)])),
    splitting: true,
    format: 'esm',
    // CommonJS modules in the bundle load the modules of Node.js with this function.
    banner: {
      js: "import { createRequire as requireFrom } from 'node:module';\nconst require = requireFrom(import.meta.url);",
    },
  });

const builds = await Promise.all([
  buildScript(),
  buildThreads(
    '../../namenode/dist/admin/backup/backup-thread.js',
    '../../namenode/dist/adoption/export/image-thread.js',
    '../../namenode/dist/admin/export/export-thread.js',
    '../../namenode/dist/admin/query/query-process.js',
    '../../namenode/dist/node/data-process/data-process.js',
    '../../namenode/dist/store/remote/engine-thread.js',
    '../../datanode/dist/node/datanode-worker.js',
    '../../gateways/flight/dist/listener/flight-proxy.js',
    '../../gateways/flight/dist/listener/flight-worker.js',
    '../../gateways/s3/dist/server/s3-worker.js',
  ),
]);
const outputs = Object.assign({}, ...builds.map(({ metafile }) => metafile.outputs));
// tools/release finds the bundled packages in this file.
writeFileSync(join(import.meta.dirname, 'dist/metafile.json'), JSON.stringify({ outputs }));
const written = new Set(Object.keys(outputs).map((path) => basename(path)));
for (const file of readdirSync(DIRECTORY)) if (!written.has(file)) rmSync(join(DIRECTORY, file));
// bin/rfs.js keeps the compiled code of earlier programs here.
rmSync(join(import.meta.dirname, 'dist/compiled'), { recursive: true, force: true });
// bin/rfs.js compares times. Files that were compiled while this program ran may be missing in the bundle, so the
// bundle gets the time of the start.
utimesSync(join(DIRECTORY, 'rfs.cjs'), started, started);
