import { option } from '../../option.js';
import { decimal, duration, integer, size } from '../../types.js';

/** Settings of undelete (docs/guides/data/undelete.md). */
export const undeleteOptions = {
  deleteRetentionMs: option({
    key: 'rfs.delete.retention',
    type: duration('s'),
    default: '0',
    help: 'How long "rfs fs -undelete" can bring back what was deleted or replaced, such as 1d. 0 switches this off.',
  }),
  retentionMinFreeRatio: option({
    key: 'rfs.delete.retention.min-free',
    type: decimal(0, 1),
    default: '0.1',
    help: "While less than this part of the datanodes' capacity is free, deleted data is purged early, the oldest first.",
  }),
  retentionMaxInodes: option({
    key: 'rfs.delete.retention.max-files',
    type: integer(1),
    default: '10000000',
    help: 'The most deleted files and directories that a nameservice retains. Beyond it, some are purged early.',
  }),
  retentionMaxMetadataBytes: option({
    key: 'rfs.delete.retention.max-metadata-bytes',
    type: size(1),
    default: '8g',
    help:
      "The most space that retained entries take in a namenode's store, and at most a tenth of its disk. Beyond it, some " +
      'are purged early.',
  }),
};
