import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findBrokenLinks, findUnlistedDocsPages } from './index.js';
import { anchorOf } from './markdown.js';

/** Paths are put together, because the project's own check also reads this file. */
const page = (name: string): string => `docs/${name}.md`;

const GUIDE = [
  page('guides/a'),
  '# A\n\n## Who is `rfs`?\n\n## Again\n\n## Again\n\n```\n# No heading\n```\n',
] as const;
const linking = (text: string): string[] => findBrokenLinks(new Map([GUIDE, [page('b'), `# B\n\n${text}\n`]]));

test("a heading has GitHub's anchor", () => {
  assert.equal(anchorOf("The datanode's `test:all` - über_1?"), 'the-datanodes-testall---über_1');
});

test('links to files and sections that exist pass, and so do URLs and code', () => {
  assert.deepEqual(linking('[a](guides/a.md) [a](guides/a.md#who-is-rfs) [a](./guides/a.md#again-1) [b](#b)'), []);
  assert.deepEqual(linking('[web](https://example.com/x.md) `a[1](x)`\n\n    a[1](x)\n\n```\na[1](x)\n```'), []);
});

test('a link to a missing file, section or picture is found', () => {
  assert.deepEqual(
    linking('[`a`](a.md) [a](guides/a.md#no-heading) [c](#c) <img src="x.png">'),
    [page('a'), `${page('guides/a')}#no-heading`, `${page('b')}#c`, 'docs/x.png'].map(
      (target) => `${page('b')}: there is no ${target}`,
    ),
  );
});

test('a missing page or section that the code names is found', () => {
  const code = `// See ${page('guides/a')}#again, ${page('guides/a')}#gone and ${page('a')}.`;
  assert.deepEqual(findBrokenLinks(new Map([GUIDE, ['x.ts', code]])), [
    `x.ts: there is no ${page('guides/a')}#gone`,
    `x.ts: there is no ${page('a')}`,
  ]);
});

test('a page must be an entry of the index, or of an index that is one', () => {
  const texts = new Map([
    [page('README'), '- [Guides](guides/README.md): not [b](b.md)\n'],
    [page('guides/README'), '- [A](a.md)\n'],
    GUIDE,
    [page('b'), ''],
  ]);
  assert.deepEqual(
    findUnlistedDocsPages(texts).map((line) => line.split(' ')[0]),
    [page('b')],
  );
});
