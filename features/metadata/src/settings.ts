import { option, optional, types } from '@rfs/base/config';

/** Settings of SQL queries in the console. */
export const queryOptions = {
  queriesEnabled: option({
    key: 'rfs.query.enabled',
    type: types.boolean(),
    default: 'true',
    help: 'Whether users can run SQL over the namespace in the console. `rfs meta query` does not depend on this setting.',
  }),
  queryMemoryBytes: optional({
    key: 'rfs.query.memory',
    type: types.size(512 * 1024 ** 2),
    help:
      'Memory limit of the process that runs one console query. Up to two run per namenode. The default is an ' +
      "eighth of the namenode's memory limit, between 512m and 1g.",
  }),
  queryTimeoutMs: option({
    key: 'rfs.query.timeout',
    type: types.duration('ms'),
    default: '60s',
    help: 'Timeout of a console query, including the export of its tables.',
  }),
};
