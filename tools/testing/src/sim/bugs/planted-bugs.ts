import type { SimOptions } from '../options.js';
import type { BugHooks } from '../world/types.js';
import { countInternalBlockTwiceBug, deleteAnyInternalBlockBug, omitReconstructionSourceBug } from './block-groups.js';
import {
  abandonDamagedBlockBug,
  decommissionWithoutCopyingBug,
  dropEarlyReportsBug,
  dropMatchingReportBucketsBug,
  dropSavedLocationsBug,
  forgetAbsentStoragesBug,
  ignoreDeletionReportsBug,
  ignoreUncacheReportsBug,
  neverFinalizeReplicaBug,
  neverMarkStoragesStaleBug,
  staySilentBug,
  stopAtUnplaceableBlockBug,
  trustSavedReplicaMapsBug,
  trustStorageHashesBug,
} from './block-maps.js';
import { concatOnlyIfCachedBug, skipUncachedPermissionsBug } from './caches.js';
import {
  applyMembershipAtCommitBug,
  assumeLogVersionSupportBug,
  commitOlderTermsBug,
  countLearnersAsVotersBug,
  ignoreOldVotersBug,
  keepConflictingLogSuffixBug,
  leaseDuringLeaderTransferBug,
  leaseFromResponseTimeBug,
  readWithoutLeaderCheckBug,
  verifyTokenOnStaleStateBug,
} from './consensus.js';
import {
  claimAnyReplicaBug,
  compareExportTimeAcrossClocksBug,
  ignoreDecommissionListBug,
  keepRenameSourceBug,
  neverDisownReplicasBug,
  purgeAbortedRenameSourceBug,
  skipRetryCacheAfterMoveBug,
  skipScanOwnerCheckBug,
  staleMountTableBug,
  trustLocationHintsBug,
  uncoordinatedBackupBug,
} from './federations.js';
import {
  dropUnsyncedDamageBug,
  ignoreLostWriteBug,
  serveDamagedStateBug,
  skipDigestComparisonBug,
  skipRowChecksumsBug,
} from './integrity.js';
import {
  compactJournalToAppliedIndexBug,
  compactJournalToCommitIndexBug,
  diskWithoutSyncBug,
  forgetVoteBug,
  keepJournalAfterSnapshotBug,
} from './journals.js';
import { RACK_BUGS } from './racks.js';
import { compactBeforeCheckpointBug, ignoreUndoLogBug, refuseOnFetchMissBug } from './remote-stores.js';
import { forgetFailedRepairsBug, hideRepairStatusBug } from './repairs.js';
import {
  deleteSnapshotBlocksBug,
  dropRetryCacheBug,
  expireLeaseByLocalClockBug,
  forgetAccessPoliciesOnStartBug,
  ignoreRetryCountBug,
  localProtectedDirectoriesBug,
  omitRenameEventsBug,
  publishByRenameBug,
  quotaOnAllStorageTypesBug,
  readBlockMapInApplyBug,
  skipReencryptionBug,
  skipSnapshotCopyOnWriteBug,
  undeleteForAnybodyBug,
} from './states.js';

/** A bug that the simulator must find within `events` events, with any seed. */
export interface PlantedBug {
  readonly name: string;
  readonly events: number;
  /** The kind of cluster and faults that show the bug. */
  readonly options: Partial<SimOptions>;
  readonly bugHooks: BugHooks;
}

/** Internal blocks get lost and come back. */
const GROUP_FAULTS: Partial<SimOptions> = {
  groups: true,
  datanodes: 7,
  clients: 4,
  thinkMs: 600,
  focus: ['crash a datanode'],
};

/** There is no datanode for a further replica, and snapshots keep damaged blocks to the end. */
const DAMAGE: Partial<SimOptions> = {
  datanodes: 3,
  voters: 1,
  journalNodes: 0,
  losesDisks: false,
  clients: 12,
  thinkMs: 300,
  snapshots: true,
  faultMs: 2000,
  focus: ['damage replicas'],
};

const SILENT_DAMAGE: Partial<SimOptions> = {
  voters: 3,
  journalNodes: 0,
  losesDisks: true,
  beginsAlone: false,
  datanodes: 0,
};

const FEDERATION: Partial<SimOptions> = {
  nameservices: 2,
  datanodes: 0,
  clients: 12,
  faultMs: 0,
  beginsAlone: false,
  snapshots: false,
};

/** The bugs are planted from outside, between the parts of the product. The product itself has no switches for them. */
export const PLANTED_BUGS: readonly PlantedBug[] = [
  {
    name: 'integrity: a damaged row is used',
    events: 100_000,
    options: { ...SILENT_DAMAGE, focus: ['flip a stored bit'] },
    bugHooks: { inside: skipRowChecksumsBug },
  },
  {
    name: 'integrity: states are not compared',
    events: 30_000,
    options: { ...SILENT_DAMAGE, focus: ['diverge'] },
    bugHooks: { inside: skipDigestComparisonBug },
  },
  {
    name: 'integrity: a damaged leader keeps leading',
    events: 100_000,
    options: { ...SILENT_DAMAGE, focus: ['flip a stored bit'] },
    bugHooks: { inside: serveDamagedStateBug },
  },
  {
    name: 'integrity: a member votes although it has lost a write',
    events: 150_000,
    options: { ...SILENT_DAMAGE, focus: ['damage the last write', 'isolate'] },
    bugHooks: { inside: ignoreLostWriteBug },
  },
  {
    name: 'integrity: unreadable entries are dropped before the store is synced',
    events: 100_000,
    options: { ...SILENT_DAMAGE, focus: ['unreadable sector'] },
    bugHooks: { inside: dropUnsyncedDamageBug },
  },
  {
    name: 'a member forgets its vote in a restart',
    events: 40_000,
    options: {},
    bugHooks: { beforeStart: forgetVoteBug },
  },
  {
    name: 'a change is acknowledged before it is on disk',
    events: 40_000,
    options: {},
    bugHooks: { disk: diskWithoutSyncBug },
  },
  {
    name: 'an entry of an older term is committed by counting copies',
    events: 200_000,
    options: { faultMs: 700, focus: ['crash leader', 'isolate leader', 'disk stall'], datanodes: 0 },
    bugHooks: { inside: commitOlderTermsBug },
  },
  {
    name: 'a leader that was replaced during a pause serves a read',
    events: 300_000,
    options: { faultMs: 4000, focus: ['pause leader'], voters: 3, journalNodes: 0, clients: 30, thinkMs: 500 },
    bugHooks: { inside: readWithoutLeaderCheckBug },
  },
  {
    name: 'a namenode verifies a token without catching up',
    events: 200_000,
    options: { datanodes: 0 },
    bugHooks: { inside: verifyTokenOnStaleStateBug },
  },
  {
    name: 'an attempt that its client has abandoned is executed late',
    events: 100_000,
    options: { focus: ['pause'] },
    bugHooks: { apply: ignoreRetryCountBug },
  },
  {
    name: 'a copy of the state lacks the retry cache',
    events: 60_000,
    options: { losesDisks: true, focus: ['lose a disk'] },
    bugHooks: { copied: dropRetryCacheBug },
  },
  {
    name: 'an installed state does not replace the old log',
    events: 60_000,
    options: { losesDisks: true, focus: ['lose a disk'] },
    bugHooks: { inside: keepJournalAfterSnapshotBug },
  },
  {
    name: 'a follower keeps entries that the leader does not have',
    events: 300_000,
    options: { faultMs: 1500, focus: ['isolate leader'], voters: 3, beginsAlone: false, journalNodes: 0, clients: 30 },
    bugHooks: { inside: keepConflictingLogSuffixBug },
  },
  {
    name: 'each member expires leases by its own clock',
    events: 80_000,
    options: {},
    bugHooks: { apply: expireLeaseByLocalClockBug },
  },
  {
    name: 'the result of a command depends on the block map',
    events: 60_000,
    options: {},
    bugHooks: { apply: readBlockMapInApplyBug },
  },
  {
    name: 'a journal node deletes entries that a namenode still needs',
    events: 120_000,
    options: { journalNodes: 1 },
    bugHooks: { inside: compactJournalToCommitIndexBug },
  },
  {
    name: 'a member that lost its disk votes under its old id',
    events: 120_000,
    options: { losesDisks: true, focus: ['lose a disk'] },
    bugHooks: { keepsName: true },
  },
  {
    name: 'a read returns a state id from before the read',
    events: 100_000,
    options: {},
    bugHooks: { stateIdOnArrival: true },
  },
  {
    name: 'a new leader deletes replicas by old reports',
    events: 300_000,
    options: {
      faultMs: 4000,
      focus: ['crash leader'],
      voters: 3,
      beginsAlone: false,
      journalNodes: 0,
      losesDisks: false,
      datanodes: 4,
      clients: 12,
    },
    bugHooks: { inside: neverMarkStoragesStaleBug },
  },
  {
    name: 'an unverified replica is proof for a deletion',
    events: 150_000,
    options: { faultMs: 3000, focus: ['restart a datanode'], losesDisks: false, datanodes: 6, clients: 12 },
    bugHooks: { inside: trustSavedReplicaMapsBug },
  },
  {
    name: 'differing bucket hashes count as equal',
    events: 60_000,
    options: { faultMs: 3000, focus: ['restart a datanode'], datanodes: 5, clients: 12 },
    bugHooks: { inside: trustStorageHashesBug },
  },
  {
    name: 'replicas with matching bucket hashes are dropped',
    events: 60_000,
    options: { faultMs: 3000, focus: ['transfer'], datanodes: 5, clients: 12 },
    bugHooks: { inside: dropMatchingReportBucketsBug },
  },
  {
    name: 'the locations of a saved block map are dropped',
    events: 60_000,
    options: { faultMs: 3000, focus: ['restart'], datanodes: 5, clients: 12 },
    bugHooks: { inside: dropSavedLocationsBug },
  },
  {
    name: 'an outdated saved block map is loaded',
    events: 60_000,
    options: { faultMs: 3000, focus: ['restart', 'crash'], datanodes: 5, clients: 12 },
    bugHooks: { ignoresMapBinding: true },
  },
  {
    name: 'fsck does not wait for an absent datanode',
    events: 200_000,
    options: { losesDisks: false, datanodes: 3, clients: 12 },
    bugHooks: { inside: forgetAbsentStoragesBug },
  },
  {
    name: 'a follower ignores reports about blocks that it does not know yet',
    events: 250_000,
    options: { focus: ['isolate', 'split', 'pause'], clients: 12, datanodes: 4 },
    bugHooks: { inside: dropEarlyReportsBug },
  },
  {
    name: 'a namenode never forgets a cached replica',
    events: 80_000,
    options: { caches: true, datanodes: 4 },
    bugHooks: { inside: ignoreUncacheReportsBug },
  },
  {
    name: 'a datanode counts as decommissioned too early',
    events: 200_000,
    options: { focus: ['empty a datanode'], datanodes: 6 },
    bugHooks: { inside: decommissionWithoutCopyingBug },
  },
  {
    name: 'a learner counts for the majority',
    events: 100_000,
    options: { focus: ['demote a voter'] },
    bugHooks: { inside: countLearnersAsVotersBug },
  },
  {
    name: 'the new members alone decide during a change of members',
    events: 100_000,
    options: { focus: ['deal the votes'] },
    bugHooks: { inside: ignoreOldVotersBug },
  },
  {
    name: 'a journal deletes entries that the store does not have on disk',
    events: 150_000,
    options: { focus: ['crash'] },
    bugHooks: { inside: compactJournalToAppliedIndexBug },
  },
  {
    name: 'a leader measures its lease from the responses',
    events: 100_000,
    options: { focus: ['bad weather', 'pause leader'] },
    bugHooks: { inside: leaseFromResponseTimeBug },
  },
  {
    name: 'a leader keeps its lease during a leadership transfer',
    events: 300_000,
    options: { faultMs: 600, focus: ['transfer', 'bad weather'] },
    bugHooks: { inside: leaseDuringLeaderTransferBug },
  },
  {
    name: 'new members count only when the change is committed',
    events: 100_000,
    options: { focus: ['deal the votes'] },
    bugHooks: { inside: applyMembershipAtCommitBug },
  },
  {
    name: 'the result of concat depends on a cache',
    events: 150_000,
    options: {},
    bugHooks: { apply: concatOnlyIfCachedBug },
  },
  {
    name: 'an undelete checks no permissions',
    events: 150_000,
    options: { datanodes: 0, retains: true },
    bugHooks: { apply: undeleteForAnybodyBug },
  },
  {
    name: 'a namenode starts without its access policies',
    events: 80_000,
    options: { policies: true, datanodes: 0 },
    bugHooks: { inside: forgetAccessPoliciesOnStartBug },
  },
  {
    name: 'new content is published by a rename',
    events: 150_000,
    options: { datanodes: 3 },
    bugHooks: { apply: publishByRenameBug },
  },
  {
    name: 'permissions are only checked for cached directories',
    events: 150_000,
    options: {},
    bugHooks: { apply: skipUncachedPermissionsBug },
  },
  {
    name: 'a quota for one storage type limits all types',
    events: 300_000,
    options: { faultMs: 10_000, clients: 20, datanodes: 4 },
    bugHooks: { apply: quotaOnAllStorageTypesBug },
  },
  {
    name: 'each member protects the directories in its own configuration',
    events: 300_000,
    options: { focus: ['other settings', 'transfer'] },
    bugHooks: { apply: localProtectedDirectoriesBug },
  },
  {
    name: 'blocks that can never be repaired starve those that can',
    events: 60_000,
    options: {
      unsatisfiable: true,
      datanodes: 3,
      clients: 12,
      losesDisks: true,
      focus: ["lose a datanode's disk"],
      faultMs: 700,
    },
    bugHooks: { inside: stopAtUnplaceableBlockBug },
  },
  {
    name: 'repair tasks that have failed are not noticed',
    events: 60_000,
    options: DAMAGE,
    bugHooks: { inside: hideRepairStatusBug('failed') },
  },
  {
    name: 'repair tasks that the leader does not know keep running',
    events: 60_000,
    options: DAMAGE,
    bugHooks: { inside: hideRepairStatusBug('inProgress') },
  },
  {
    name: 'a failed repair is repeated with the same datanodes',
    events: 20_000,
    options: { ...GROUP_FAULTS, ring: true, snapshots: true, faultMs: 0 },
    bugHooks: { inside: forgetFailedRepairsBug },
  },
  {
    name: 'no repair is scheduled when all replicas are damaged',
    events: 40_000,
    options: DAMAGE,
    bugHooks: { inside: abandonDamagedBlockBug },
  },
  {
    name: 'a whole replica stays unfinalized after a power failure',
    events: 40_000,
    options: { focus: ['power failure of a datanode'] },
    bugHooks: { inside: neverFinalizeReplicaBug },
  },
  {
    name: 'an internal block is rebuilt under the wrong index because the command lacks a source',
    events: 60_000,
    options: GROUP_FAULTS,
    bugHooks: { inside: omitReconstructionSourceBug },
  },
  {
    name: 'an internal block with two copies is counted twice',
    events: 200_000,
    options: GROUP_FAULTS,
    bugHooks: { inside: countInternalBlockTwiceBug },
  },
  {
    name: 'the last copy of an internal block is deleted as surplus',
    events: 60_000,
    options: GROUP_FAULTS,
    bugHooks: { inside: deleteAnyInternalBlockBug },
  },
  ...RACK_BUGS,
  {
    name: 'a datanode stays silent after a heartbeat',
    events: 100_000,
    options: {},
    bugHooks: { inside: staySilentBug },
  },
  {
    name: 'a follower keeps a deleted replica in its map',
    events: 30_000,
    options: { journalNodes: 0, datanodes: 6, snapshots: true, faultMs: 5000, focus: ['crash a datanode'] },
    bugHooks: { inside: ignoreDeletionReportsBug },
  },
  {
    name: 'renames are missing in the events',
    events: 200_000,
    options: { clients: 12 },
    bugHooks: { apply: omitRenameEventsBug },
  },
  {
    name: 'a re-encryption leaves out files',
    events: 200_000,
    options: {
      zones: true,
      snapshots: false,
      datanodes: 0,
      clients: 12,
      faultMs: 0,
      thinkMs: 20,
      voters: 1,
      journalNodes: 0,
    },
    bugHooks: { apply: skipReencryptionBug },
  },
  {
    name: 'a snapshot shows later changes',
    events: 100_000,
    options: { datanodes: 0, clients: 12 },
    bugHooks: { apply: skipSnapshotCopyOnWriteBug },
  },
  {
    name: 'blocks are deleted that a snapshot has',
    events: 250_000,
    options: { snapshots: true, clients: 12, datanodes: 4 },
    bugHooks: { apply: deleteSnapshotBlocksBug },
  },
  {
    name: 'a new release changes the version of the log before all members know it',
    events: 200_000,
    options: { upgrades: true, beginsAlone: false, focus: ['crash'] },
    bugHooks: { inside: assumeLogVersionSupportBug },
  },
  {
    name: 'remote store: a miss becomes a refusal',
    events: 100_000,
    options: { remote: true, datanodes: 0, focus: ['cut off from the store'] },
    bugHooks: { inside: refuseOnFetchMissBug },
  },
  {
    name: 'remote store: a fetch is newer than the applied index',
    events: 100_000,
    options: { remote: true, datanodes: 0, journalNodes: 0, focus: ['isolate'] },
    bugHooks: { connection: ignoreUndoLogBug },
  },
  {
    name: 'remote store: the journal is cut before its checkpoint',
    events: 100_000,
    options: { remote: true, datanodes: 0, journalNodes: 0, clients: 12, focus: ['uncertain commits'] },
    bugHooks: { inside: compactBeforeCheckpointBug },
  },
  {
    name: 'federation: a namenode routes by an old mount table',
    events: 150_000,
    options: FEDERATION,
    bugHooks: { inside: staleMountTableBug },
  },
  {
    name: 'federation: a source purges its entries without a decision',
    events: 150_000,
    options: FEDERATION,
    bugHooks: { inside: purgeAbortedRenameSourceBug },
  },
  {
    name: 'federation: a backup is taken while procedures run',
    events: 150_000,
    options: { ...FEDERATION, backups: true },
    bugHooks: { inside: uncoordinatedBackupBug },
  },
  {
    name: 'federation: a rename is half done',
    events: 150_000,
    options: FEDERATION,
    bugHooks: { inside: keepRenameSourceBug },
  },
  {
    name: 'federation: a repeated call is carried out again after a move',
    events: 150_000,
    options: FEDERATION,
    bugHooks: { inside: skipRetryCacheAfterMoveBug },
  },
  {
    name: 'federation: the age of an export is measured with two clocks',
    events: 300_000,
    options: FEDERATION,
    bugHooks: { inside: compareExportTimeAcrossClocksBug },
  },
  {
    name: 'federation: the parts of a scan are read under different owners',
    events: 150_000,
    options: FEDERATION,
    bugHooks: { inside: skipScanOwnerCheckBug },
  },
  {
    name: 'federation: a datanode is decommissioned while another nameservice needs it',
    events: 150_000,
    options: { ...FEDERATION, datanodes: 5, losesDisks: false },
    bugHooks: { inside: ignoreDecommissionListBug },
  },
  {
    name: 'federation: a new owner does not have its hints confirmed',
    events: 30_000,
    options: { ...FEDERATION, datanodes: 5 },
    bugHooks: { inside: trustLocationHintsBug },
  },
  {
    name: 'federation: a former owner does not release its replicas',
    events: 30_000,
    options: { ...FEDERATION, datanodes: 5 },
    bugHooks: { inside: neverDisownReplicasBug },
  },
  {
    name: 'federation: a leader claims the replicas of other nameservices',
    events: 30_000,
    options: { ...FEDERATION, datanodes: 5 },
    bugHooks: { inside: claimAnyReplicaBug },
  },
];
