import { defineOption, types } from '@rfs/base/config';

/** Settings of tiering rules and conversions (docs/data/erasure-coding.md). */
export const tieringOptions = {
  tieringIntervalMs: defineOption({
    key: 'rfs.tiering.interval',
    type: types.durationSetting('ms', 1000),
    default: '1h',
    help:
      'Interval between passes over the files below a directory with tiering or lifecycle rules. Raise it if the ' +
      'passes over large directories load the leader.',
  }),
  tieringBytesPerSecond: defineOption({
    key: 'rfs.tiering.bandwidth',
    type: types.byteSizeSetting(1024),
    default: '32m',
    help:
      'Read bandwidth limit of the leader for conversions by tiering rules, in bytes per second. The leader reads ' +
      'each file and its copy. Raise it if conversions fall behind.',
  }),
  storageIntervalMs: defineOption({
    key: 'rfs.storage.interval',
    type: types.durationSetting('ms', 1000),
    default: '10m',
    help: 'Interval between passes that compress and deduplicate the files marked by "rfs storage set".',
  }),
};
