import { option } from '../../option.js';
import { duration, size } from '../../types.js';

/** Settings of tiering rules and conversions (docs/guides/data/erasure-coding.md). */
export const tieringOptions = {
  tieringIntervalMs: option({
    key: 'rfs.tiering.interval',
    type: duration('ms', 1000),
    default: '1h',
    help: 'The time between two passes over the files below a directory with tiering or lifecycle rules.',
  }),
  tieringBytesPerSecond: option({
    key: 'rfs.tiering.bandwidth',
    type: size(1024),
    default: '32m',
    help: 'The bytes per second that the leader reads when rules convert files. It reads each file and its copy.',
  }),
  storageIntervalMs: option({
    key: 'rfs.storage.interval',
    type: duration('ms', 1000),
    default: '10m',
    help: 'The time between two passes that compress and deduplicate the files which "rfs storage set" has marked.',
  }),
  conversionGraceMs: option({
    key: 'rfs.conversion.grace',
    type: duration('ms'),
    default: '1h',
    help: 'How long the former blocks of a converted file are kept for readers that opened it before.',
  }),
};
