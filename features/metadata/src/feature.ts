import type { Feature } from '@rfs/cli/contract';
import { queryOptions } from './settings.js';

/** The namespace as tables, and SQL queries on them. */
export const metadataFeature: Feature = {
  commands: {
    meta: {
      group: 'client',
      stability: 'beta',
      summary: 'export namespace metadata as a table, or query it with SQL',
      load: async () => (await import('./command/index.js')).metaCommand,
    },
  },
  settings: queryOptions,
  namenode: async () => (await import('./server/namenode.js')).metadataNamenodeFeature,
};
