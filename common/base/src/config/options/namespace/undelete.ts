import { defineOption } from '../../option.js';
import { byteSizeSetting, decimalSetting, durationSetting, integerSetting } from '../../option-types.js';

/** Settings of undelete (docs/data/deletion.md#undelete). */
export const undeleteOptions = {
  deleteRetentionMs: defineOption({
    key: 'rfs.delete.retention',
    type: durationSetting('s'),
    default: '0',
    help: 'How long deleted or replaced files can be restored with "rfs fs -undelete", such as 1d. 0 disables undelete.',
  }),
  retentionMinFreeRatio: defineOption({
    key: 'rfs.delete.retention.min-free',
    type: decimalSetting(0, 1),
    default: '0.1',
    help:
      "While less than this fraction of the datanodes' capacity is free, deleted data is purged early, oldest " +
      'first. Lower it to keep undelete working on a cluster that is normally fuller.',
  }),
  retentionMaxInodes: defineOption({
    key: 'rfs.delete.retention.max-files',
    type: integerSetting(1),
    default: '10000000',
    help:
      'Maximum number of deleted files and directories that a nameservice retains. Above it, entries are purged ' +
      'early. Raise it if more files are deleted within rfs.delete.retention.',
  }),
  retentionMaxMetadataBytes: defineOption({
    key: 'rfs.delete.retention.max-metadata-bytes',
    type: byteSizeSetting(1),
    default: '8g',
    help:
      "Maximum space for retained deleted entries in a namenode's store, capped at 2.5% of its disk. Above it, " +
      'entries are purged early. Raise it together with rfs.delete.retention.max-files.',
  }),
};
