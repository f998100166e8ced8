import { option, optional } from '../../option.js';
import { boolean, directories, duration, integer, permissions, size, text } from '../../types.js';

/** Settings of a node's directories, and of creating a file system in them. */
export const nameDirectoryOptions = {
  nameDirs: option({
    key: 'dfs.namenode.name.dir',
    type: directories(),
    // biome-ignore lint/suspicious/noTemplateCurlyInString: Hadoop's own syntax
    default: 'file://${hadoop.tmp.dir}/dfs/name',
    help: 'Directories for the journal and the namespace. Each holds a full copy. List the fastest disk first.',
    flag: 'name-dir',
    scoped: true,
  }),
  nameDirPermissions: option({
    key: 'dfs.namenode.storage.dir.perm',
    type: permissions(),
    default: '700',
    help: 'Permissions of the name directories. Anyone who can read them can see all names in the file system.',
  }),
  editsDirs: optional({
    key: 'dfs.namenode.edits.dir',
    type: directories(),
    help: 'Additional name directories. Unlike in HDFS, they store the namespace as well as the journal.',
    scoped: true,
  }),
  sharedEdits: optional({
    key: 'dfs.namenode.shared.edits.dir',
    type: text(),
    help: 'The shared edits location of Apache namenodes. Used only for migration and rollback.',
    scoped: true,
  }),
  requiredDirs: optional({
    key: 'dfs.namenode.edits.dir.required',
    type: directories(),
    help: 'Name directories whose failure stops the node. The first name directory is always required.',
  }),
  minimumDirs: option({
    key: 'dfs.namenode.edits.dir.minimum',
    type: integer(0),
    default: '1',
    help: 'Minimum number of working name directories. The node stops if fewer remain.',
  }),
  reservedDiskBytes: option({
    key: 'dfs.namenode.resource.du.reserved',
    type: size(),
    default: '104857600',
    help: "Free space reserved on a namenode's disk, at most a quarter of the disk. Below it, only superusers can make changes.",
  }),
  allowFormat: option({
    key: 'dfs.namenode.support.allow.format',
    type: boolean(),
    default: 'true',
    help: 'Whether a namenode can create a new file system in an empty directory.',
  }),
  formatWaitMs: option({
    key: 'rfs.namenode.format.wait',
    type: duration('ms'),
    default: '4s',
    help: 'Before a namenode creates a file system, it waits this long for datanodes and members that belong to an existing one.',
  }),
  formatNeedsAllMembers: option({
    key: 'rfs.namenode.format.needs-all-members',
    type: boolean(),
    default: 'false',
    help:
      'Whether a file system is created only after all members have confirmed that they have none. Set it if ' +
      '--bootstrap is passed at every start.',
  }),
  checkpointEntries: option({
    key: 'dfs.namenode.checkpoint.txns',
    type: integer(1),
    default: '1000000',
    help: 'Number of log entries after which the store is copied to the redundant name directories.',
  }),
};
