import { existsSync, globSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { captureCommandHelp } from '@rfs/cli/contract';
import { COMMANDS, FEATURES, summaryWithStability } from '@rfs/main/program';
import { REPOSITORY_ROOT, readManifest, runAndCaptureStdout } from '../project.js';
import { lockedDependencies } from '../third-party/index.js';
import { copiedLmdbFiles, LMDB_SOURCE, lmdbDependencies } from './lmdb.js';
import { type ManualPageContent, manualPageName, renderManualPage } from './manual-page.js';
import { type PackageContents, readPackageLock } from './pack.js';

const PROGRAM = 'tools/rfs/bin/rfs.js';
const MANUAL_COLUMNS = 80;

/** The README of the clone is for those who have one. This one is shown by npm. */
const README = 'tools/rfs/npm-readme.md';

/** The clone's package.json also describes an installation from git, which has the same files and libraries. */
const ROOT_MANIFEST = readManifest('.');

/** These keep their paths: the program finds its files relative to its bundle, and its messages name pages of `docs`. */
const FILES = globSync(ROOT_MANIFEST.files as string[], { cwd: REPOSITORY_ROOT });

/** The packages that tools/rfs/bundle.js leaves out of the bundle. */
const EXTERNAL = Object.keys({ ...ROOT_MANIFEST.dependencies, ...ROOT_MANIFEST.optionalDependencies });

/** The features that bundle a web page. */
const PAGES = readdirSync(join(REPOSITORY_ROOT, 'features'))
  .map((name) => `features/${name}`)
  .filter((directory) => existsSync(join(REPOSITORY_ROOT, directory, 'dist/web')));

/**
 * The package of the program `rfs`. Its name, version and description are those of the clone's package.json.
 * @param addons the prebuilt addons by their paths. Without them, the installation compiles the addon if it can
 */
export async function programPackageContents(addons?: Readonly<Record<string, Uint8Array>>): Promise<PackageContents> {
  const { name, version, description, keywords, license, type, engines, bin, scripts } = ROOT_MANIFEST;
  const { compile } = scripts as { compile: string };
  const manual = Object.fromEntries(
    (await manualPages()).map((page) => [`man/${manualPageName(page.command)}.1`, renderManualPage(page, version)]),
  );
  const external = EXTERNAL.flatMap((each) => (addons && each === 'lmdb' ? lmdbDependencies() : [each]));
  return {
    manifest: {
      name,
      version,
      description,
      keywords,
      license,
      type,
      engines,
      bin,
      man: Object.keys(manual),
      scripts: addons === undefined ? { compile, postinstall: compile } : { compile },
      ...lockedDependencies(readPackageLock(), external),
    },
    copied: {
      ...Object.fromEntries(FILES.map((path) => [path, path])),
      ...(addons && copiedLmdbFiles()),
      'README.md': README,
    },
    generated: { ...manual, ...addons },
    bundles: ['tools/rfs', ...PAGES],
    vendored: addons ? [LMDB_SOURCE] : [],
  };
}

/** The manual pages are the help texts of the commands. */
async function manualPages(): Promise<ManualPageContent[]> {
  const pages: ManualPageContent[] = [
    {
      command: 'rfs',
      summary: 'a distributed file system that is compatible with HDFS',
      text: rfs('--help'),
      seeAlso: Object.keys(COMMANDS).map((name) => manualPageName(`rfs ${name}`)),
    },
  ];
  for (const [name, entry] of Object.entries(COMMANDS)) {
    // Hadoop's shell describes its verbs only with -help, and writes to the standard output itself.
    const isShell = name === 'fs' || name === 'dfs';
    const text = isShell
      ? rfs(name, '-help')
      : await captureCommandHelp((await entry.load()).run, MANUAL_COLUMNS, FEATURES);
    pages.push({ command: `rfs ${name}`, summary: summaryWithStability(entry), text, seeAlso: ['rfs'] });
  }
  return pages;
}

const rfs = (...args: string[]): string => runAndCaptureStdout(process.execPath, [PROGRAM, ...args]);
