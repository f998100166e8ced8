import { createRequire } from 'node:module';
import mermaid from 'mermaid';
import type { MarkdownRenderer } from 'vitepress';

const THEMES = { light: 'redux', dark: 'redux-dark' } as const;

mermaid.initialize({
  // The build must know the widths of the letters. These two fonts have nearly the same, and most machines have one of them.
  fontFamily: 'Verdana, "DejaVu Sans", sans-serif',
  fontTables: [createRequire(import.meta.url)('mermaid/fonts/verdana.json')],
  sequence: { mirrorActors: false, diagramMarginX: 8 },
  flowchart: { wrappingWidth: 220, nodeSpacing: 16 },
});
await mermaid.preload({ types: ['sequence', 'flowchart', 'state'], themes: Object.values(THEMES) });

/** A plugin that draws each `mermaid` block during the build, once for each theme. A mistake in one fails the build. */
export function diagrams(markdown: MarkdownRenderer): void {
  markdown.core.ruler.push('diagrams', ({ tokens }) => {
    for (const token of tokens.filter(({ info }) => info === 'mermaid')) {
      token.type = 'html_block';
      token.content = `<figure class="diagram">${picture(token.content, 'light')}${picture(token.content, 'dark')}</figure>`;
    }
  });
}

function picture(source: string, scheme: keyof typeof THEMES): string {
  const { svg, width } = mermaid.renderSync(source, { config: { theme: THEMES[scheme] } });
  const url = `data:image/svg+xml;base64,${Buffer.from(svg).toString('base64')}`;
  return `<img class="${scheme}" style="--width: ${width}px" alt="A diagram of this section" src="${url}">`;
}
