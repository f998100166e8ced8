import { Type } from '@sinclair/typebox';
import type { ClusterStateWatcher } from '../overview/cluster-state-watcher.js';
import { type ApiRoute, defineGetRoute } from '../route.js';
import { clusterOverviewSchema } from '../schemas/overview.js';
import { arraySchema, booleanSchema, stringSchema } from '../schemas/schema.js';

const me = Type.Object({
  user: stringSchema,
  groups: arraySchema(stringSchema),
  superuser: booleanSchema,
  home: stringSchema,
  authMethod: stringSchema,
});

/** Routes that show the cluster as a whole. */
export function overviewRoutes(watcher: ClusterStateWatcher, homePrefix: string): readonly ApiRoute[] {
  return [
    defineGetRoute('/me', {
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
    defineGetRoute('/overview', {
      summary: 'The state of the cluster, with a summary in prose.',
      by: 'leader if any',
      query: {},
      reply: clusterOverviewSchema,
      run: () => watcher.overview(),
    }),
  ];
}
