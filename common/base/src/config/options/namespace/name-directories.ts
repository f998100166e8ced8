import { defineOption, defineOptionalOption } from '../../option.js';
import {
  booleanSetting,
  byteSizeSetting,
  directoryListSetting,
  durationSetting,
  fileModeSetting,
  integerSetting,
  stringSetting,
} from '../../option-types.js';

/** Settings of a node's directories, and of creating a file system in them. */
export const nameDirectoryOptions = {
  nameDirs: defineOption({
    key: 'dfs.namenode.name.dir',
    type: directoryListSetting(),
    // biome-ignore lint/suspicious/noTemplateCurlyInString: Hadoop's own syntax
    default: 'file://${hadoop.tmp.dir}/dfs/name',
    help: 'Directories for the journal and the namespace. Each holds a full copy. List the fastest disk first.',
    flag: 'name-dir',
    scoped: true,
  }),
  nameDirPermissions: defineOption({
    key: 'dfs.namenode.storage.dir.perm',
    type: fileModeSetting(),
    default: '700',
    help: 'Permissions of the name directories. Anyone who can read them can see all names in the file system.',
  }),
  editsDirs: defineOptionalOption({
    key: 'dfs.namenode.edits.dir',
    type: directoryListSetting(),
    help: 'Additional name directories. Unlike in HDFS, they store the namespace as well as the journal.',
    scoped: true,
  }),
  sharedEdits: defineOptionalOption({
    key: 'dfs.namenode.shared.edits.dir',
    type: stringSetting(),
    help: 'The shared edits location of Apache namenodes. Used only for migration and rollback.',
    scoped: true,
  }),
  requiredDirs: defineOptionalOption({
    key: 'dfs.namenode.edits.dir.required',
    type: directoryListSetting(),
    help: 'Name directories whose failure stops the node. The first name directory is always required.',
  }),
  minimumDirs: defineOption({
    key: 'dfs.namenode.edits.dir.minimum',
    type: integerSetting(0),
    default: '1',
    help: 'Minimum number of working name directories. The node stops if fewer remain.',
  }),
  reservedDiskBytes: defineOption({
    key: 'dfs.namenode.resource.du.reserved',
    type: byteSizeSetting(),
    default: '104857600',
    help: "Free space reserved on a namenode's disk, at most a quarter of the disk. Below it, only superusers can make changes.",
  }),
  allowFormat: defineOption({
    key: 'dfs.namenode.support.allow.format',
    type: booleanSetting(),
    default: 'true',
    help: 'Whether a namenode can create a new file system in an empty directory.',
  }),
  formatWaitMs: defineOption({
    key: 'rfs.namenode.format.wait',
    type: durationSetting('ms'),
    default: '4s',
    help: 'Before a namenode creates a file system, it waits this long for datanodes and members that belong to an existing one.',
    internal: true,
  }),
  formatNeedsAllMembers: defineOption({
    key: 'rfs.namenode.format.needs-all-members',
    type: booleanSetting(),
    default: 'false',
    help:
      'Whether a file system is created only after all members have confirmed that they have none. Set it if ' +
      '--bootstrap is passed at every start.',
  }),
  checkpointEntries: defineOption({
    key: 'dfs.namenode.checkpoint.txns',
    type: integerSetting(1),
    default: '1000000',
    help: 'Number of log entries after which the store is copied to the redundant name directories.',
  }),
};
