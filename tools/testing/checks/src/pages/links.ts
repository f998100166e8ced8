import { basename, dirname, join } from 'node:path';
import type { FileTextsByPath } from './files.js';
import { anchorsOf, linksOf, parseDocsIndexEntry } from './markdown.js';

const INDEX = 'docs/README.md';

/** A page that a comment, a message, a script or an alert names by its path from the project's directory. */
const MENTION = /\bdocs\/[\w/-]+\.md(?:#[\w-]+)?/g;

/** One line for each link of a page, and each mention in another file, whose file or section does not exist. */
export function findBrokenLinks(texts: FileTextsByPath): string[] {
  return [...texts].flatMap(([path, text]) => {
    const targets = path.endsWith('.md')
      ? linksOf(text).map((link) => (link.startsWith('#') ? path + link : join(dirname(path), link)))
      : (text.match(MENTION) ?? []);
    return targets.filter((target) => !exists(texts, target)).map((target) => `${path}: there is no ${target}`);
  });
}

/** One line for each page below `docs` that the index does not list, directly or through a README.md that it lists. */
export function findUnlistedDocsPages(texts: FileTextsByPath): string[] {
  const listed = new Set([INDEX]);
  for (const path of listed) {
    if (basename(path) !== 'README.md') continue;
    for (const entry of (texts.get(path) ?? '').split('\n').map(parseDocsIndexEntry)) {
      if (entry !== undefined) listed.add(join(dirname(path), entry.target));
    }
  }
  return [...texts.keys()]
    .filter((path) => path.startsWith('docs/') && path.endsWith('.md') && !listed.has(path))
    .map((path) => `${path} is in no index; add a list item that begins with its link to ${INDEX}`);
}

function exists(texts: FileTextsByPath, target: string): boolean {
  const [path, anchor] = target.split('#') as [string, string?];
  const text = texts.get(path);
  return text !== undefined && (anchor === undefined || anchorsOf(text).has(anchor));
}
