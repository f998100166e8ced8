/** What an operator does about a sentence of the namenode that comes without advice, by its kind. */
export const REMEDIES: Readonly<Record<string, string>> = {
  'datanodes-none': 'Start a datanode: rfs datanode. If one runs already, its log says why it is not accepted.',
  'one-replica-left': 'Do not stop a datanode now. Start those that are down: rfs dfsadmin -report -dead',
  'open-blocks-unreadable':
    'Start the dead datanodes. These commands name them and the files: rfs dfsadmin -report -dead, rfs fsck / -openforwrite',
  'no-redundancy':
    'Keep at least two replicas of each file on different datanodes: dfs.replication, and rfs fs -setrep',
  'no-group':
    'Its log says why no group accepts it. If there is no file system yet, create it on one namenode: stop its service, ' +
    'run rfs namenode --bootstrap until it serves, and start the service.',
  'blocks-missing':
    'Start all datanodes with their old disks. Then rfs fsck / --explain says what else helps. If it finds nothing, ' +
    'the files are deleted and retained, and rfs dfsadmin -purgeDeleted PATH gives them up.',
  'blocks-unchecked': 'Ask again in a moment.',
  'blocks-stale': 'rfs fsck / names the files that have no replica on another datanode.',
  'blocks-corrupt': 'It is replaced if there is a good replica. Otherwise see rfs fsck / --explain',
  'blocks-differ': 'Do not delete anything. See rfs fsck / --explain',
  'rack-dependent': 'rfs fsck / --explain names the files. rfs ec -verifyClusterSetup says which racks are needed.',
  starting: 'Wait. If it takes long, start the datanodes that are missing: rfs dfsadmin -report',
  waiting: 'If this lasts, rfs fsck / --explain says why.',
  'few-datanodes': 'If there are no more, ask for fewer replicas: rfs fs -setrep',
};
