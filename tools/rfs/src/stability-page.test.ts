// Needs the features: backup metadata migration mirror tiering
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { runCapturingOutput } from '@rfs/cli/commands/run-command.fixture';
import { COMMANDS, dispatchCommand } from './program/index.js';

const ROOT = join(import.meta.dirname, '../../..');
const GUIDE_DIRECTORIES = ['start', 'use', 'data', 'operate', 'secure', 'migrate', 'recover'];

const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
const captures = (text: string, pattern: RegExp): string[] => Array.from(text.matchAll(pattern), (match) => match[1]!);

/** The rows of the table of features. */
const ROWS = Array.from(
  read('docs/reference/stability.md').matchAll(/^\|(.*)\| (stable|beta|experimental) \|(.*)\|(.*)\|$/gm),
  ([, feature, level, commands, evidence]) => ({
    level,
    guides: captures(feature!, /\(\.\.\/(.*?)\)/g),
    commands: captures(commands!, /`([^` ,]+)`/g),
    subcommands: captures(commands!, /`(\w+ -\w+)`/g),
    scripts: captures(evidence!, /`(.*?)`/g),
  }),
);
const MARKED = ROWS.filter(({ level }) => level !== 'stable');

test('stability.md lists every command once, at the level that the command declares', () => {
  const listed = ROWS.flatMap(({ commands, level }) => commands.map((name) => `${name}: ${level}`));
  const declared = Object.entries(COMMANDS).map(([name, { stability }]) => `${name}: ${stability}`);
  assert.deepEqual(listed.sort(), declared.sort());
});

test('the help shows the level of each command and subcommand that is not stable', async () => {
  const help = async (...words: string[]) =>
    (await runCapturingOutput({ run: dispatchCommand }, ...words, '--help')).out;
  for (const { commands, subcommands, level } of MARKED) {
    for (const name of commands) {
      assert.match(await help(), new RegExp(`^ {2}${name} .*\\(${level}\\)$`, 'm'));
      assert.match(await help(name), new RegExp(`^Stability: ${level}\\.`, 'm'), name);
    }
    for (const subcommand of subcommands) {
      // The shell writes to the standard output itself, so this needs a process.
      const args = [join(ROOT, 'tools/rfs/bin/rfs.js'), ...subcommand.replace(' -', ' -help ').split(' ')];
      assert.ok(execFileSync(process.execPath, args).includes(`(${level})`), subcommand);
    }
  }
});

test('the guides mark exactly the features that stability.md lists as not stable', () => {
  const pages = GUIDE_DIRECTORIES.flatMap((directory) =>
    readdirSync(join(ROOT, 'docs', directory)).map((name) => `${directory}/${name}`),
  );
  const marks = pages
    .filter((page) => page.endsWith('.md'))
    .flatMap((page) =>
      Array.from(read(`docs/${page}`).matchAll(/^(#+) (.*)\n\nStability: \[(\w+)\]/gm), ([, depth, heading, level]) => {
        const anchor = depth === '#' ? '' : `#${heading!.toLowerCase().replaceAll(' ', '-')}`;
        return `${page}${anchor}: ${level}`;
      }),
    );
  const listed = MARKED.flatMap(({ guides, level }) => guides.map((guide) => `${guide}: ${level}`));
  assert.deepEqual(marks.sort(), listed.sort());
});

test('each script that stability.md cites as evidence runs in a test tier', () => {
  const words = read('tools/testing/clients/runs.txt').split(/\s+/);
  for (const script of ROWS.flatMap(({ scripts }) => scripts)) assert.ok(words.includes(script), script);
});
