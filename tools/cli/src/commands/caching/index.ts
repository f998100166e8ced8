import { createCommandFromVerbs } from '../dfsadmin/verbs.js';
import { CACHE_DIRECTIVE_VERBS } from './directives.js';
import { CACHE_POOL_VERBS } from './pools.js';

export { allCachePools } from './pools.js';

/** `rfs cacheadmin`: with the arguments, tables and exit codes of HDFS's CacheAdmin. */
export const cacheadminCommand = createCommandFromVerbs(
  'cacheadmin',
  { ...CACHE_DIRECTIVE_VERBS, ...CACHE_POOL_VERBS },
  ['InvalidRequestException'],
);
