import type { Advice } from '../contract/overview.js';

const advice = (text: string, ...commands: readonly string[]): Advice => ({ text, commands });

const CHECK_DISK = advice('Check the disk of its name directory: free some space, or replace the disk.');
const MAKE_SPACE = advice(
  'Delete files, or add datanodes or disks. Files in the trash take space too; this empties your own trash:',
  'rfs fs -expunge -immediate',
);
const START_NAMESERVICE = advice('Start the namenodes of that nameservice. The Federation page lists them.');

/**
 * The one next step for each cause, by the kind of its sentence. A sentence without one is a consequence of another, or
 * needs nothing.
 */
export const ADVICE: Readonly<Record<string, Advice>> = {
  'no-leader': advice(
    'Start the members that do not answer, with their old name directories. If most are lost for good, read about ' +
      '--in-place in the help of rfs restore. This shows who runs:',
    'rfs haadmin -status',
  ),
  'member-missing': advice(
    'Start the namenode or journal node with its old name directory. Its log says why it ended.',
  ),
  'two-members': advice(
    "rfs does not use HDFS's journal nodes. Start a third namenode, or list a journal node of rfs in rfs.raft.peers:",
    'rfs journalnode',
  ),
  'root-silent': START_NAMESERVICE,
  'nameservice-silent': START_NAMESERVICE,
  'nameservice-member-missing': START_NAMESERVICE,
  'nameservice-blocks-missing': advice('This lists the files:', 'rfs fsck / -list-corruptfileblocks'),
  'namenode-unhealthy': CHECK_DISK,
  'member-unhealthy': CHECK_DISK,
  'name-directory-failed': advice(
    'Repair or replace its disk, and restart this namenode. It fills the directory again.',
  ),
  'store-unavailable': advice(
    'Start the servers of rfs.store, or repair the network to it. The namenodes go on by themselves.',
  ),
  'store-behind': advice('Look at the disks and the load of the servers of rfs.store.'),
  'policies-missing': advice('Check Ranger Admin and ranger-hdfs-security.xml, or rfs.ranger.policy.file.'),
  'policies-old': advice(
    'Check Ranger Admin, or rfs.ranger.policy.file. No change of a policy has an effect until then.',
  ),
  'policies-unmanaged': advice('Name their source again, or remove them with rfs.ranger.drop-policies=true.'),
  'policies-ignored': advice(
    'Correct them in Ranger. If a newer version of Ranger has added a field, check what it does.',
  ),
  'policies-undecidable': advice(
    'Write them without scripts. docs/guides/security/ranger.md lists the conditions that work.',
  ),
  'backup-late': advice('Check that rfs.backup.dir has room and may be written, and that all nameservices run.'),
  trial: advice('When you have decided to stay with rfs, end the trial. That frees the space:', 'rfs adopt --finalize'),
  'safe-mode': advice(
    'Ask who turned it on; the timeline names them. A restore turns it on too. Then leave it:',
    'rfs dfsadmin -safemode leave',
  ),
  'blocks-in-future': advice(
    'Start the namenode from its newest directory. Only if that is lost, see what is newer, and give it up:',
    'rfs restore --report',
    'rfs dfsadmin -safemode forceExit',
  ),
  'mount-table': advice('This names the nameservices that do not answer. Start them:', 'rfs federation status'),
  'upgrade-unfinished': advice('Install the new release on these members, and restart them one after the other.'),
  'datanode-dead': advice(
    'Start the datanode on its machine, with its old data directories. Its log says why it ended. If it never ' +
      'comes back, decommission it. To start it:',
    'rfs datanode',
  ),
  'datanode-stale': advice(
    'Check the machine and its network. If the datanode has ended, start it there. Its blocks are copied only when it ' +
      'counts as dead. To start it:',
    'rfs datanode',
  ),
  'datanode-slow': advice('Check its disks and its network. New blocks avoid it.', 'rfs dfsadmin -report -slownodes'),
  'datanode-full': advice('Free space on its disks, or move blocks to the other datanodes:', 'rfs balancer'),
  full: MAKE_SPACE,
  'nearly-full': MAKE_SPACE,
  'full-soon': MAKE_SPACE,
  leaving: advice('Nothing. Keep the datanodes running until they are out of service.'),
};

/** The next step for failed disks, with a command for each of the first datanodes, given by their IPC addresses. */
export function replaceDisks(addresses: readonly string[]): Advice {
  return {
    text: 'Mount a new disk at the same place, while the datanode runs. Then let it try its disks again:',
    commands: addresses.slice(0, 3).map((address) => `rfs dfsadmin -reconfig datanode ${address} start`),
  };
}
