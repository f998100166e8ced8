import { verbCommand } from '../dfsadmin/verbs.js';
import { DIRECTIVE_VERBS } from './directives.js';
import { POOL_VERBS } from './pools.js';

export { allCachePools } from './pools.js';

/** `rfs cacheadmin`: with the arguments, tables and exit codes of HDFS's CacheAdmin. */
export const cacheadmin = verbCommand('cacheadmin', { ...DIRECTIVE_VERBS, ...POOL_VERBS }, ['InvalidRequestException']);
