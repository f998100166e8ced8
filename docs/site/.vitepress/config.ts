import { join } from 'node:path';
import { defineConfig } from 'vitepress';
import { anchorOf } from '../../../tools/testing/checks/src/pages/markdown.ts';
import { diagrams } from './diagrams.ts';
import { likeGitHub, wrapLongNames } from './markdown.ts';
import { pageOnSite, sidebar } from './navigation.ts';
import { search } from './search.ts';

// The site has the Markdown files of the whole project at their own paths, so their relative links stay valid.
export default defineConfig({
  title: 'rfs',
  description: 'A distributed file system that is compatible with Apache HDFS',
  srcDir: '../..',
  srcExclude: ['**/testdata/**', 'bench/runs/**', '.*/**'],
  rewrites: pageOnSite,
  outDir: 'dist',
  cacheDir: 'node_modules/.cache',
  // Without an icon, browsers ask for /favicon.ico.
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  markdown: {
    anchor: { slugify: anchorOf },
    attrs: { disable: true },
    config: (markdown) => markdown.use(likeGitHub).use(wrapLongNames).use(diagrams),
  },
  themeConfig: {
    nav: [
      { text: 'All pages', link: '/docs/', activeMatch: '^/docs/$' },
      { text: 'Get started', link: '/docs/start/first-cluster' },
      { text: 'Emergency', link: '/docs/recover/checklist' },
    ],
    sidebar: sidebar(),
    outline: [2, 3],
    search,
  },
  vite: {
    // Each page becomes a module that imports Vue, but the pages lie outside of this package.
    resolve: { alias: { vue: join(import.meta.dirname, '../node_modules/vue') } },
    // In kB. The search's index is one large chunk, which a browser loads only when it searches.
    build: { chunkSizeWarningLimit: 2000 },
  },
});
