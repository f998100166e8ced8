import { Type } from '@sinclair/typebox';
import { overview } from '../contract/overview.js';
import { flag, list, text } from '../contract/schema.js';
import type { Watcher } from '../overview/watcher.js';
import { get, type Route } from '../route.js';

const me = Type.Object({ user: text, groups: list(text), superuser: flag, home: text, authMethod: text });

/** Routes that show the cluster as a whole. */
export function overviewRoutes(watcher: Watcher, homePrefix: string): readonly Route[] {
  return [
    get('/me', {
      summary: 'The caller, as the namenode identifies it.',
      by: 'here',
      query: {},
      reply: me,
      run: ({ caller: { user, groups, superuserByRight: superuser }, identity: { authMethod } }) => ({
        user,
        groups,
        superuser,
        home: `${homePrefix}/${user}`,
        authMethod,
      }),
    }),
    get('/overview', {
      summary: 'The state of the cluster, with a summary in prose.',
      by: 'leader if any',
      query: {},
      reply: overview,
      run: () => watcher.overview(),
    }),
  ];
}
