// Part of `npm run build`: bundles the compiled modules of `rfs` into a few files in dist/bundle. A daemon starts more
// than twice as fast from them, because Node.js does not have to find and load hundreds of modules.
// Nothing is replaced or left out, so daemons run the same code as tests.
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { build } from 'esbuild';

const DIRECTORY = join(import.meta.dirname, 'dist/bundle');
const ROOT = join(import.meta.dirname, '../..');
const { dependencies, optionalDependencies } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
/** How the code names the program of a thread or a child process. */
const PROGRAM_URL = /new URL\("(\.\/[\w-]+\.js)", import\.meta\.url\)/g;

const common = {
  outdir: DIRECTORY,
  bundle: true,
  platform: 'node',
  target: 'node26',
  // The libraries of the root package find their native binaries by their own location, or are large and rarely needed.
  external: Object.keys({ ...dependencies, ...optionalDependencies })
    // The tracing SDK needs this package installed, but prom-client would load its 44 files at the start of each daemon.
    .filter((name) => name !== '@opentelemetry/api'),
  metafile: true,
  absWorkingDir: ROOT,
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

/** The programs that the modules of a bundle can start. */
const programsIn = ({ metafile }) =>
  Object.keys(metafile.inputs)
    .filter((path) => !path.includes('node_modules/'))
    .flatMap((path) =>
      Array.from(readFileSync(join(ROOT, path), 'utf8').matchAll(PROGRAM_URL), ([, name]) =>
        join(ROOT, dirname(path), name),
      ),
    );

/** Each thread and each child process starts from its own file beside the script. */
const buildPrograms = (paths) =>
  build({
    ...common,
    entryPoints: [...new Set(paths)].map((path) => ({ in: path, out: basename(path, '.js') })),
    splitting: true,
    format: 'esm',
    // CommonJS modules in the bundle load the modules of Node.js with this function.
    banner: {
      js: "import { createRequire as requireFrom } from 'node:module';\nconst require = requireFrom(import.meta.url);",
    },
  });

const script = await buildScript();
const builds = [script, await buildPrograms(programsIn(script))];
const outputs = Object.assign({}, ...builds.map(({ metafile }) => metafile.outputs));
// tools/release finds the bundled packages in this file.
writeFileSync(join(import.meta.dirname, 'dist/metafile.json'), JSON.stringify({ outputs }));
const written = new Set(Object.keys(outputs).map((path) => basename(path)));
for (const file of readdirSync(DIRECTORY)) if (!written.has(file)) rmSync(join(DIRECTORY, file));
// bin/rfs.js keeps the compiled code of earlier programs here.
rmSync(join(import.meta.dirname, 'dist/compiled'), { recursive: true, force: true });
