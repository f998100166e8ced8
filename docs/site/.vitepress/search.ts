import type { DefaultTheme } from 'vitepress';

/** The search in the browser. VitePress sends these functions there as text, so they may use nothing outside of them. */
export const search: DefaultTheme.Config['search'] = {
  provider: 'local',
  options: {
    detailedView: true,
    miniSearch: {
      options: {
        // People type whole questions. Their small words are dropped, and a plural finds the singular.
        processTerm: (term) =>
          /^(a|an|and|are|can|do|does|for|how|i|in|is|it|must|my|need|of|on|the|to|what|when|which|why)$/i.test(term)
            ? null
            : term.toLowerCase().replace(/(?<=\w{3})s$/, ''),
      },
      searchOptions: {
        // Tasks come first. The sections of the configuration are so long that they have nearly every word.
        boostDocument: (id: string) =>
          /decisions|development|formats|bench|tools|configuration/.test(id.split('#')[0]) ? 0.4 : 1,
      },
    },
  },
};
