// `npm run build`: generates the codecs, transpiles each package from `src` to `dist`, and runs each package's bundle.js.
// It does not check types; `npm run lint` does.
import { existsSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';

const ROOT = join(import.meta.dirname, '../..');
const PROTOGEN = join(ROOT, 'tools/protogen');

const filesBelow = (directory) => (existsSync(directory) ? readdirSync(directory, { recursive: true }) : []);
/** The change time, because a checkout or a rename can give a file an old modification time. */
const changedMs = (path) => statSync(path, { throwIfNoEntry: false })?.ctimeMs ?? -1;

/** The absolute directories of all workspaces. */
function findPackages() {
  const { workspaces } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  return workspaces
    .map((pattern) => join(ROOT, pattern))
    .flatMap((path) =>
      path.endsWith('*') ? readdirSync(dirname(path)).map((name) => join(dirname(path), name)) : path,
    )
    .filter((directory) => existsSync(join(directory, 'package.json')));
}

/** Transpiles the sources that have changed, and removes the output of those that were deleted. */
async function transpile(directory) {
  const [src, dist] = [join(directory, 'src'), join(directory, 'dist')];
  const modules = new Set(filesBelow(src).flatMap((name) => /^(.*)\.ts$/.exec(name)?.[1] ?? []));
  // Bundles have no source maps, so they stay.
  for (const name of filesBelow(dist).flatMap((each) => /^(.*)\.js\.map$/.exec(each)?.[1] ?? [])) {
    if (!modules.has(name)) for (const ending of ['.js', '.js.map']) rmSync(join(dist, name + ending), { force: true });
  }
  const changed = [...modules].filter(
    (name) => changedMs(join(src, `${name}.ts`)) >= changedMs(join(dist, `${name}.js`)),
  );
  // esbuild does not touch an output whose content stays the same.
  for (const name of changed) rmSync(join(dist, `${name}.js`), { force: true });
  await build({
    entryPoints: changed.map((name) => join(src, `${name}.ts`)),
    outbase: src,
    outdir: dist,
    tsconfig: join(ROOT, 'tsconfig.base.json'),
    platform: 'node',
    target: 'node26',
    sourcemap: true,
    sourcesContent: false,
    logLevel: 'warning',
  });
}

const packages = findPackages();
await transpile(PROTOGEN);
(await import(pathToFileURL(join(PROTOGEN, 'dist/main.js')))).generateCodecs(packages);
for (const directory of packages) await transpile(directory);
const bundlers = packages.map((directory) => join(directory, 'bundle.js')).filter(existsSync);
await Promise.all(bundlers.map((path) => import(pathToFileURL(path))));
