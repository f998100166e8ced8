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
  const parts: DefaultTheme.SidebarItem[] = [];
  let items: DefaultTheme.SidebarItem[] = [];
  for (const line of readFileSync(new URL('../../README.md', import.meta.url), 'utf8').split('\n')) {
    const [, level, text] = /^(##|###) (.*)/.exec(line) ?? [];
    const entry = parseDocsIndexEntry(line);
    if (entry !== undefined) items.push({ text: entry.title, link: pageOnSite(join('/docs', entry.target)) });
    if (level === undefined) continue;
    items = [];
    if (level === '##') parts.push({ text, items, collapsed: false });
    else parts.at(-1)?.items?.push({ text, items, collapsed: true });
  }
  return parts;
}
