// What the checks and the site (docs/site) must agree on: the anchors of headings, and the entries of an index.

const FENCED_CODE = /^ *```[\s\S]*?^ *```/gm;
const INDENTED_CODE = /(?<=\n\n)(?: {4}.*\n)+/g;
const INLINE_CODE = /`[^`]*`/g;

/** The anchor that GitHub gives to a heading: `Who is busy?` has `who-is-busy`. */
export function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N}_ -]/gu, '')
    .replaceAll(' ', '-');
}

/** The anchors of all headings of a page. A repeated one gets `-1`, `-2` and so on. */
export function anchorsOf(page: string): Set<string> {
  const anchors = new Set<string>();
  for (const [, heading] of page.replace(FENCED_CODE, '').matchAll(/^#+ (.*)/gm)) {
    const first = anchorOf(heading as string);
    let anchor = first;
    for (let count = 1; anchors.has(anchor); count++) anchor = `${first}-${count}`;
    anchors.add(anchor);
  }
  return anchors;
}

/** The targets of a page's links and pictures as they are written, without URLs that have a scheme. */
export function linksOf(page: string): string[] {
  const prose = page.replace(FENCED_CODE, '').replace(INDENTED_CODE, '').replace(INLINE_CODE, '');
  return [...prose.matchAll(/(?:\]\(|\bsrc(?:set)?=")(?![a-z]+:)([^)"\s]+)/g)].map(([, target]) => target as string);
}

/** A line of an index that is a list item and begins with a link. Undefined for any other line. */
export function parseDocsIndexEntry(line: string): { title: string; target: string } | undefined {
  const match = /^- \[(.+?)\]\((.+?)\)/.exec(line);
  return match === null ? undefined : { title: match[1] as string, target: match[2] as string };
}
