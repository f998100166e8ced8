import { option } from '../../option.js';
import { decimal, duration, integer, size } from '../../types.js';

/** Settings of undelete (docs/guides/data/undelete.md). */
export const undeleteOptions = {
  deleteRetentionMs: option({
    key: 'rfs.delete.retention',
    type: duration('s'),
    default: '0',
    help: 'How long deleted or replaced files can be restored with "rfs fs -undelete", such as 1d. 0 disables undelete.',
  }),
  retentionMinFreeRatio: option({
    key: 'rfs.delete.retention.min-free',
    type: decimal(0, 1),
    default: '0.1',
    help: "While less than this fraction of the datanodes' capacity is free, deleted data is purged early, oldest first.",
  }),
  retentionMaxInodes: option({
    key: 'rfs.delete.retention.max-files',
    type: integer(1),
    default: '10000000',
    help: 'Maximum number of deleted files and directories that a nameservice retains. Above it, entries are purged early.',
  }),
  retentionMaxMetadataBytes: option({
    key: 'rfs.delete.retention.max-metadata-bytes',
    type: size(1),
    default: '8g',
    help:
      "Maximum space for retained deleted entries in a namenode's store, capped at a tenth of its disk. Above it, " +
      'entries are purged early.',
  }),
};
