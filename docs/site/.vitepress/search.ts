import type { DefaultTheme } from 'vitepress';

/** The search in the browser. VitePress sends these functions there as text, so they may use nothing outside of them. */
export const search: DefaultTheme.Config['search'] = {
  provider: 'local',
  options: {
    detailedView: true,
    miniSearch: {
      options: {
        // A key such as dfs.replication is a term of its own, beside its words.
        tokenize: (text) => [/[\p{L}\p{N}]+/gu, /\b[a-z]+(?:\.[\w-]+)+/g].flatMap((term) => text.match(term) ?? []),
        // People type whole questions. Their small words are dropped, and a plural finds the singular.
        processTerm: (term) =>
          /^(a|an|and|are|can|do|does|for|how|i|in|is|it|must|my|need|of|on|the|to|what|when|where|which|why|will)$/i.test(
            term,
          )
            ? null
            : term.toLowerCase().replace(/(?<=\w{3})s$/, ''),
      },
      searchOptions: {
        boostDocument: (id, term) => {
          // The sections of the configuration are so long that they have nearly every word.
          if (id.includes('/configuration.')) return term.includes('.') ? 2 : 0.4;
          // Most readers want to do something, and few want to know how it is built.
          return /\/(contributing|bench|tools)\/|\/performance\/(?!planning|index)/.test(id) ? 0.4 : 1;
        },
      },
    },
  },
};
