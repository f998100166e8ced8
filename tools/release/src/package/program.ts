import { COMMANDS } from '@rfs/cli/commands';
import { readManifest, readText, run } from '../project.js';
import { locked } from '../third-party/index.js';
import { manualPage, type Page, pageName } from './manual-page.js';
import { type Contents, readLock } from './pack.js';

const PROGRAM = 'tools/cli/bin/rfs.js';

/** These keep their paths, because the program finds them relative to its bundle. */
const FILES = [
  'CHANGELOG.md',
  'README.md',
  'common/base/native/compile.sh',
  'common/base/native/crc32c.c',
  'common/base/native/descriptors.c',
  'tools/cli/bin',
  'tools/cli/dist/bundle',
  'tools/console/dist/web',
];

/** The package of the program `rfs`. Its name, version and description are those of the clone's package.json. */
export function programContents(): Contents {
  const { name, version, description, keywords, license, type, engines, scripts } = readManifest('.');
  const manual = Object.fromEntries(
    manualPages().map((page) => [`man/${pageName(page.command)}.1`, manualPage(page, version)]),
  );
  return {
    manifest: {
      name,
      version,
      description,
      keywords,
      license,
      type,
      engines,
      bin: { rfs: PROGRAM },
      man: Object.keys(manual),
      scripts: { postinstall: (scripts as { compile: string }).compile },
      dependencies: externalPackages({ optional: false }),
      optionalDependencies: externalPackages({ optional: true }),
    },
    copied: Object.fromEntries(FILES.map((path) => [path, path])),
    generated: manual,
    bundles: ['tools/cli', 'tools/console'],
  };
}

/** The packages that tools/cli/bundle.js leaves out of the bundle, at exactly the versions that were tested. */
function externalPackages({ optional }: { optional: boolean }): Record<string, string> {
  const lock = readLock();
  const names: string[] = JSON.parse(readText('tools/cli/external.json'));
  return Object.fromEntries(
    names.sort().flatMap((name) => {
      const entry = locked(lock, `node_modules/${name}`);
      return (entry.optional ?? false) === optional ? [[name, entry.version]] : [];
    }),
  );
}

/** The manual pages are the help texts of the commands. */
function manualPages(): Page[] {
  const help = (...args: string[]): string => run(process.execPath, [PROGRAM, ...args]);
  return [
    {
      command: 'rfs',
      summary: 'a distributed file system that is compatible with HDFS',
      text: help('--help'),
      seeAlso: Object.keys(COMMANDS).map((name) => pageName(`rfs ${name}`)),
    },
    ...Object.entries(COMMANDS).map(([name, { summary }]) => {
      // Hadoop's shell describes its verbs only with -help.
      const text = help(name, name === 'fs' ? '-help' : '--help');
      return { command: `rfs ${name}`, summary, text, seeAlso: ['rfs'] };
    }),
  ];
}
