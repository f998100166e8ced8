import { option } from '../../option.js';
import { boolean, duration, integer } from '../../types.js';

/** The namenode's settings of centralized caching (docs/guides/data/caching.md). */
export const cachingOptions = {
  cachingEnabled: option({
    key: 'dfs.namenode.caching.enabled',
    type: boolean(),
    default: 'true',
    help: 'Whether datanodes are told to cache what the cache directives name. Pools and directives are kept in any case.',
  }),
  cacheRescanMs: option({
    key: 'dfs.namenode.path.based.cache.refresh.interval.ms',
    type: duration('ms', 1),
    default: '30000',
    help: 'The longest time until the leader finds new files at the paths of cache directives, or that one has expired.',
  }),
  cacheEntriesPerPool: option({
    key: 'rfs.cache.pool.max-entries',
    type: integer(1),
    default: '1000000',
    help: 'The most entries that a rescan lists for one cache pool. Files after them are neither counted nor cached.',
  }),
  cachePoolsPerPage: option({
    key: 'dfs.namenode.list.cache.pools.num.responses',
    type: integer(1, 10_000),
    default: '100',
    help: 'The most cache pools in one answer.',
  }),
  cacheDirectivesPerPage: option({
    key: 'dfs.namenode.list.cache.directives.num.responses',
    type: integer(1, 10_000),
    default: '100',
    help: 'The most cache directives in one answer.',
  }),
};
