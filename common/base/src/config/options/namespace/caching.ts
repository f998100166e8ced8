import { option } from '../../option.js';
import { boolean, duration, integer } from '../../types.js';

/** The namenode's settings of centralized caching (docs/guides/data/caching.md). */
export const cachingOptions = {
  cachingEnabled: option({
    key: 'dfs.namenode.caching.enabled',
    type: boolean(),
    default: 'true',
    help: 'Whether cache directives take effect on datanodes. Pools and directives are stored either way.',
  }),
  cacheRescanMs: option({
    key: 'dfs.namenode.path.based.cache.refresh.interval.ms',
    type: duration('ms', 1),
    default: '30000',
    help: 'Maximum interval between rescans of cache directives, which find new files and expired directives.',
  }),
  cacheEntriesPerPool: option({
    key: 'rfs.cache.pool.max-entries',
    type: integer(1),
    default: '1000000',
    help: 'Maximum number of entries that a rescan lists per cache pool. Additional files are neither counted nor cached.',
  }),
  cachePoolsPerPage: option({
    key: 'dfs.namenode.list.cache.pools.num.responses',
    type: integer(1, 10_000),
    default: '100',
    help: 'Maximum number of cache pools in one response.',
  }),
  cacheDirectivesPerPage: option({
    key: 'dfs.namenode.list.cache.directives.num.responses',
    type: integer(1, 10_000),
    default: '100',
    help: 'Maximum number of cache directives in one response.',
  }),
};
