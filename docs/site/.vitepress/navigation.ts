import { readFileSync } from 'node:fs';
import { join } from 'node:path/posix';
import type { DefaultTheme } from 'vitepress';
import { parseDocsIndexEntry } from '../../../tools/testing/checks/src/pages/markdown.ts';

/** A README.md is the index of its directory. Other paths stay as they are. */
export function pageOnSite(path: string): string {
  return path.replace(/\bREADME\.md\b/, 'index.md');
}

/** The headings and entries of docs/README.md. Groups are closed until one of their pages is shown. */
export function sidebar(): DefaultTheme.SidebarItem[] {
  const groups: DefaultTheme.SidebarItem[] = [];
  for (const line of readFileSync(new URL('../../README.md', import.meta.url), 'utf8').split('\n')) {
    if (line.startsWith('## ')) groups.push({ text: line.slice(3), items: [], collapsed: true });
    const entry = parseDocsIndexEntry(line);
    if (entry !== undefined)
      groups.at(-1)?.items?.push({ text: entry.title, link: pageOnSite(join('/docs', entry.target)) });
  }
  return groups;
}
