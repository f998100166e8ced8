import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { runRfs } from '../cluster/index.js';

/**
 * The names of this build that later releases must keep, sorted, such as "option fs -ls -R", "setting Datanode
 * dfs.datanode.address" and "metric rfs_build_info gauge". Other tests keep the two pages equal to the code.
 */
export async function listStablePublicNames(): Promise<string[]> {
  const kinds = [
    await options(),
    rowsOf('configuration.md').flatMap(({ section, name }) =>
      readersOf(section).map((reader) => `setting ${reader} ${name}`),
    ),
    rowsOf('metrics.md').map(({ name, next }) => `metric ${name} ${next}`),
  ];
  for (const names of kinds) assert.ok(names.length > 0, 'a page or the completion script has a new layout');
  return [...new Set(kinds.flat())].sort();
}

/** "Settings of the namenode and S3 gateway" gives `Namenode` and `S3`. A heading of another form gives nothing. */
function readersOf(heading: string): string[] {
  const readers = /^Settings of the (.*)/.exec(heading)?.[1]?.split(/, | and /) ?? [];
  return readers.map((reader) => reader.replace(/^./, (first) => first.toUpperCase()).replace(/ .*/, ''));
}

/** The completion script has a line for each command, and one for each verb of `rfs fs`. */
async function options(): Promise<string[]> {
  const { out } = await runRfs(['completion', 'bash']);
  return [...out.matchAll(/^ +(\S+)\) words="(.*)" ;;$/gm)].flatMap(([, name = '', words = '']) => {
    const command = name.startsWith('-') ? `fs ${name}` : name;
    return [`command ${command}`, ...(words.match(/\S+/g) ?? []).map((word) => `option ${command} ${word}`)];
  });
}

/** The rows of a page's tables that begin with a name in backticks. `next` is the cell after it. */
function rowsOf(page: string): { section: string; name: string; next: string }[] {
  const text = readFileSync(new URL(`../../../../docs/reference/${page}`, import.meta.url), 'utf8');
  return text.split(/^## /m).flatMap((part) => {
    const section = part.slice(0, part.indexOf('\n'));
    return [...part.matchAll(/^\| `([^`]+)` \| (.*?) \|/gm)].map(([, name = '', next = '']) => ({
      section,
      name,
      next,
    }));
  });
}
