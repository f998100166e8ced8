/** What an operator does about a sentence of the namenode, by its kind (`overview/sentences.ts` in the namenode). */
export const REMEDIES: Readonly<Record<string, string>> = {
  'datanodes-none': 'Start a datanode: rfs datanode. If one runs already, its log says why it is not accepted.',
  'one-replica-left': 'Do not stop a datanode now. Start those that are down: rfs dfsadmin -report -dead',
  'no-group':
    'Its log says why no group accepts it. If there is no file system yet, create it on one namenode: stop its service, ' +
    'run rfs namenode --bootstrap until it serves, and start the service.',
  'no-leader':
    'Start those that are unreachable: rfs haadmin -status. If most are lost for good: rfs namenode --help, --force-new-cluster',
  'blocks-missing': 'Start all datanodes with their old disks. Then rfs fsck / --explain says what else helps.',
  'blocks-unchecked': 'Ask again in a moment.',
  'blocks-stale': 'rfs fsck / names the files that have no replica on another datanode.',
  'namenode-unhealthy': 'Look at its log and its disk.',
  'store-unavailable':
    'Start the servers of rfs.store, or repair the network to them. The namenodes go on by themselves.',
  'store-behind': 'Look at the disks and the load of the servers of rfs.store.',
  'blocks-corrupt': 'It is replaced if there is a good replica. Otherwise see rfs fsck / --explain',
  'blocks-differ': 'Do not delete anything. See rfs fsck / --explain',
  'blocks-in-future':
    'Restart the namenode with the right directory. To give up the newer blocks instead: rfs dfsadmin -safemode forceExit',
  'safe-mode': 'Find out who turned it on, and why. Then run rfs dfsadmin -safemode leave',
  starting: 'Wait. If it takes long, start the datanodes that are missing: rfs dfsadmin -report',
  'member-missing': 'Its log says why it ended.',
  'upgrade-unfinished': 'Then restart them, one after another.',
  'datanode-dead':
    'Start it again. Its log says why it ended. If it never comes back, decommission it in the web console.',
  'datanode-stale': 'Look whether it still runs, and whether its machine can be reached.',
  'datanode-slow':
    'Look at its network and its disks. Meanwhile, put it into maintenance in the web console, so that writes avoid it.',
  'volumes-failed': 'Replace the disk. The log of the datanode names its directory.',
  'datanode-full': 'Move blocks to other datanodes with rfs balancer, or add a disk.',
  full: 'Delete files (rfs fs -du / shows where the space goes), add datanodes or disks, or lower dfs.datanode.du.reserved.',
  'nearly-full': 'Delete files (rfs fs -du / shows where the space goes), or add datanodes or disks.',
  waiting: 'If this lasts, rfs fsck / --explain says why.',
  'few-datanodes': 'If there are no more, ask for fewer replicas: rfs fs -setrep',
};
