import { defineOption, defineOptionalOption, types } from '@rfs/base/config';

/** Settings of SQL queries in the console. */
export const queryOptions = {
  queriesEnabled: defineOption({
    key: 'rfs.query.enabled',
    type: types.booleanSetting(),
    default: 'true',
    help:
      'Whether users can run SQL over the namespace in the console. `rfs meta query` does not depend on this ' +
      'setting. Disable it to keep the load of queries off the namenodes.',
  }),
  queryMemoryBytes: defineOptionalOption({
    key: 'rfs.query.memory',
    type: types.byteSizeSetting(512 * 1024 ** 2),
    help:
      'Memory limit of the process that runs one console query. Up to two run per namenode. The default is an ' +
      "eighth of the namenode's memory limit, between 512m and 1g. Raise it if queries of a large namespace run out " +
      'of memory.',
  }),
  queryTimeoutMs: defineOption({
    key: 'rfs.query.timeout',
    type: types.durationSetting('ms'),
    default: '60s',
    help: 'Timeout of a console query, including the export of its tables. Raise it for a large namespace.',
  }),
};
