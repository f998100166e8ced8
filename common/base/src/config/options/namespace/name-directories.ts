import { option, optional } from '../../option.js';
import { boolean, directories, duration, integer, permissions, size, text } from '../../types.js';

/** Settings of a node's directories, and of creating a file system in them. */
export const nameDirectoryOptions = {
  nameDirs: option({
    key: 'dfs.namenode.name.dir',
    type: directories(),
    // biome-ignore lint/suspicious/noTemplateCurlyInString: Hadoop's own syntax
    default: 'file://${hadoop.tmp.dir}/dfs/name',
    help: 'The directories for the journal and the namespace. Each has a full copy. Put the fastest disk first.',
    flag: 'name-dir',
    scoped: true,
  }),
  nameDirPermissions: option({
    key: 'dfs.namenode.storage.dir.perm',
    type: permissions(),
    default: '700',
    help: 'Permissions of these directories. Anybody who can read them can see all names in the file system.',
  }),
  editsDirs: optional({
    key: 'dfs.namenode.edits.dir',
    type: directories(),
    help: 'Further name directories. Unlike in HDFS, they get the namespace besides the journal.',
    scoped: true,
  }),
  sharedEdits: optional({
    key: 'dfs.namenode.shared.edits.dir',
    type: text(),
    help: "Where Apache's namenodes share their edits. It is only used when a cluster moves in or back.",
    scoped: true,
  }),
  requiredDirs: optional({
    key: 'dfs.namenode.edits.dir.required',
    type: directories(),
    help: 'Name directories without which the node does not go on. The first one always is one.',
  }),
  minimumDirs: option({
    key: 'dfs.namenode.edits.dir.minimum',
    type: integer(0),
    default: '1',
    help: 'The node stops when fewer of its name directories work.',
  }),
  reservedDiskBytes: option({
    key: 'dfs.namenode.resource.du.reserved',
    type: size(),
    default: '104857600',
    help: "With less free space on a namenode's disk, only superusers can make changes. At most a quarter of the disk is reserved.",
  }),
  allowFormat: option({
    key: 'dfs.namenode.support.allow.format',
    type: boolean(),
    default: 'true',
    help: 'With false, a namenode never creates a file system in an empty directory.',
  }),
  formatWaitMs: option({
    key: 'rfs.namenode.format.wait',
    type: duration('ms'),
    default: '4s',
    help: 'Before a namenode creates a file system, it waits this long for datanodes and members that know an earlier one.',
  }),
  formatNeedsAllMembers: option({
    key: 'rfs.namenode.format.needs-all-members',
    type: boolean(),
    default: 'false',
    help: 'A file system is created only after all members have said that they have none. Set it if --bootstrap is given at each start.',
  }),
  checkpointEntries: option({
    key: 'dfs.namenode.checkpoint.txns',
    type: integer(1),
    default: '1000000',
    help: 'With several name directories: the store is copied into the further ones after this many log entries.',
  }),
};
