import type { MarkdownRenderer } from 'vitepress';
import { pageOnSite } from './navigation.ts';

type Token = ReturnType<MarkdownRenderer['parse']>[number];

/** A plugin for pages that are written to be read in the repository. */
export function likeGitHub(markdown: MarkdownRenderer): void {
  markdown.core.ruler.push('like-github', ({ tokens }) => {
    for (const token of tokens) {
      // VitePress styles only fenced code.
      if (token.type === 'code_block') token.type = 'fence';
      const children = token.children ?? [];
      // Vue would evaluate {{ }} in inline code.
      for (const code of children.filter(({ type }) => type === 'code_inline')) code.attrSet('v-pre', '');
      adjustLinks(children);
    }
  });
}

/** A plugin that lets long keys and class names wrap after a dot. Otherwise they push a table's last columns out of sight. */
export function wrapLongNames(markdown: MarkdownRenderer): void {
  for (const type of ['text', 'code_inline']) {
    const render = markdown.renderer.rules[type]!;
    markdown.renderer.rules[type] = (...args) =>
      render(...args).replace(/[\w.-]{24,}/g, (name) => name.replace(/\.(?=\w)/g, '.<wbr>'));
  }
}

/** Points links to the pages of the site. A link to another file of the project becomes plain text, since the site lacks it. */
function adjustLinks(tokens: Token[]): void {
  let isPlain = false;
  for (const token of tokens) {
    const target = token.attrGet('href');
    if (target !== null) isPlain = !/^[a-z]+:|^#|\.md(#|$)/.test(target);
    if (token.type !== 'link_open' && token.type !== 'link_close') continue;
    if (isPlain) token.type = 'text';
    else if (target !== null && !target.includes(':')) token.attrSet('href', pageOnSite(target));
  }
}
