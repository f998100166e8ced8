import { defineOption } from '../../option.js';
import { booleanSetting, durationSetting, integerSetting } from '../../option-types.js';

/** The namenode's settings of centralized caching (docs/data/caching.md). */
export const cachingOptions = {
  cachingEnabled: defineOption({
    key: 'dfs.namenode.caching.enabled',
    type: booleanSetting(),
    default: 'true',
    help: 'Whether cache directives take effect on datanodes. Pools and directives are stored either way.',
  }),
  cacheRescanMs: defineOption({
    key: 'dfs.namenode.path.based.cache.refresh.interval.ms',
    type: durationSetting('ms', 1),
    default: '30000',
    help: 'Maximum interval between rescans of cache directives, which find new files and expired directives.',
  }),
  cacheEntriesPerPool: defineOption({
    key: 'rfs.cache.pool.max-entries',
    type: integerSetting(1),
    default: '1000000',
    help:
      'Maximum number of entries that a rescan lists per cache pool. Additional files are neither counted nor ' +
      'cached. Raise it for a pool with more files; rescans then take longer.',
  }),
  cachePoolsPerPage: defineOption({
    key: 'dfs.namenode.list.cache.pools.num.responses',
    type: integerSetting(1, 10_000),
    default: '100',
    help: 'Maximum number of cache pools in one response.',
  }),
  cacheDirectivesPerPage: defineOption({
    key: 'dfs.namenode.list.cache.directives.num.responses',
    type: integerSetting(1, 10_000),
    default: '100',
    help: 'Maximum number of cache directives in one response.',
  }),
};
