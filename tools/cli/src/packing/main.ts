import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { COMMANDS } from '../commands/index.js';
import { manualPage, type Page, pageName } from './page.js';

// `npm pack` runs this program before it packs, and with --after when it is done.

const CLI = join(import.meta.dirname, '../..');
const ROOT = join(CLI, '../..');
const PACKAGE = join(ROOT, 'package.json');
/** The packages of this repository that have the libraries outside the bundle (tools/cli/bundle.js). */
const PARTS = ['common/base', 'gateways/flight', 'namenode', 'tools/cli'];
const OUTSIDE: readonly string[] = JSON.parse(readFileSync(join(CLI, 'external.json'), 'utf8'));

const manifest = (directory: string) => JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));

if (process.argv.includes('--after')) {
  const { bin: _, dependencies: __, optionalDependencies: ___, ...rest } = manifest(ROOT);
  writeFileSync(PACKAGE, `${JSON.stringify(rest, null, 2)}\n`);
} else {
  writeManual();
  // In the repository, the libraries belong to the parts that use them. An installed package has no parts. And if this
  // package had the command itself, `npx rfs` would try to install it.
  const all = PARTS.flatMap((part) => Object.entries(manifest(join(ROOT, part)).dependencies));
  const dependencies = Object.fromEntries(all.filter(([name]) => OUTSIDE.includes(name)));
  const { optionalDependencies } = manifest(join(ROOT, 'common/client'));
  const added = { bin: { rfs: 'tools/cli/bin/rfs.js' }, dependencies, optionalDependencies };
  writeFileSync(PACKAGE, `${JSON.stringify({ ...manifest(ROOT), ...added }, null, 2)}\n`);
}

/** Writes a manual page for each command to dist/manual. They are the help texts of the commands. */
function writeManual(): void {
  const directory = join(CLI, 'dist/manual');
  const { version } = manifest(ROOT);
  const help = (...args: string[]): string =>
    execFileSync(process.execPath, [join(CLI, 'bin/rfs.js'), ...args], { encoding: 'utf8' });
  const pages: Page[] = [
    {
      command: 'rfs',
      summary: 'a distributed file system that is compatible with HDFS',
      text: help('--help'),
      seeAlso: Object.keys(COMMANDS).map((name) => pageName(`rfs ${name}`)),
    },
    // Hadoop's shell describes its verbs only with -help.
    ...Object.entries(COMMANDS).map(([name, { summary }]) => {
      const text = help(name, name === 'fs' ? '-help' : '--help');
      return { command: `rfs ${name}`, summary, text, seeAlso: ['rfs'] };
    }),
  ];
  mkdirSync(directory, { recursive: true });
  for (const page of pages) writeFileSync(join(directory, `${pageName(page.command)}.1`), manualPage(page, version));
}
