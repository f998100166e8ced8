import { option } from '../../option.js';
import { boolean, integer } from '../../types.js';

/** Settings of snapshots. */
export const snapshotOptions = {
  directorySnapshots: option({
    key: 'dfs.namenode.snapshot.max.limit',
    type: integer(0, 65_536),
    default: '65536',
    help: 'How many snapshots a directory may have.',
  }),
  allSnapshots: option({
    key: 'dfs.namenode.snapshot.filesystem.limit',
    type: integer(0, 2 ** 28 - 1),
    default: '65536',
    help: 'How many snapshots all directories together may have.',
  }),
  captureOpenFiles: option({
    key: 'dfs.namenode.snapshot.capture.openfiles',
    type: boolean(),
    default: 'false',
    help:
      'Whether a snapshot has an open file with the length that the namenode knows at that moment, which may be less ' +
      'than was synced. Otherwise the file grows in the snapshot until it is closed, moved, deleted or gets other attributes.',
  }),
  differencePage: option({
    key: 'dfs.namenode.snapshotdiff.listing.limit',
    type: integer(1, 1_000_000),
    default: '1000',
    help: 'The most entries in one answer about the difference between two snapshots.',
  }),
  snapshotTrash: option({
    key: 'dfs.namenode.snapshot.trashroot.enabled',
    type: boolean(),
    default: 'false',
    help: 'Whether each snapshottable directory has its own trash for the files that are deleted in it.',
  }),
};
