import { option, optional, types } from '@rfs/base/config';

/** Settings of SQL queries in the console. */
export const queryOptions = {
  queriesEnabled: option({
    key: 'rfs.query.enabled',
    type: types.boolean(),
    default: 'true',
    help: 'Whether users may run SQL over the namespace in the console. `rfs meta query` works without it.',
  }),
  queryMemoryBytes: optional({
    key: 'rfs.query.memory',
    type: types.size(512 * 1024 ** 2),
    help: 'The memory of the process that runs one query of the console. Two may run beside each namenode. By default an eighth of the memory limit, from 512m to 1g.',
  }),
  queryTimeoutMs: option({
    key: 'rfs.query.timeout',
    type: types.duration('ms'),
    default: '60s',
    help: 'A query of the console is stopped after this time, which includes the export of its tables.',
  }),
};
