import { RFS_VERSION } from '@rfs/base/metrics';
import { formatIntegrityCondition } from '../../../consensus/integrity/index.js';
import { type DescribeGroupResponseProto, MemberRole } from '../../../generated/raft.js';
import { checkpointLag } from '../../../store/index.js';
import type { DatanodeStatusSnapshot, NamenodeStatusSnapshot } from '../../http/index.js';
import type { ClusterOverview } from '../schemas/overview.js';
import { otherNameserviceReports } from './nameservices.js';
import { accessPolicyOverview } from './policies.js';
import {
  areBlockCountsReliable,
  type ClusterHealthInputs,
  failureToleranceOf,
  healthFindingsOf,
  repairProgress,
  SEVERITY_RANK,
} from './status-messages.js';

type Member = ClusterOverview['namenodes'][number];

/** The state of the cluster, as this namenode knows it. */
export function buildClusterOverview(condition: ClusterHealthInputs): ClusterOverview {
  const { snapshot, group, neighbours } = condition;
  const { stats, datanodes, nowMs } = snapshot;
  const findings = healthFindingsOf(condition);
  const worst = findings.reduce((a, b) => (SEVERITY_RANK[b.level] < SEVERITY_RANK[a.level] ? b : a));
  const nodes = (test: (node: DatanodeStatusSnapshot) => boolean): number => datanodes.filter(test).length;
  const elsewhere = (what: 'files' | 'directories' | 'blocks' | 'missingBlocks' | 'retainedBytes'): number =>
    otherNameserviceReports(neighbours).reduce((sum, facts) => sum + (facts?.[what] ?? 0), 0);
  return {
    atMs: nowMs,
    clusterId: snapshot.filesystem?.clusterId ?? '',
    version: snapshot.version,
    release: RFS_VERSION,
    startedMs: snapshot.startedMs,
    answeredBy: nameOf(group, group.self) ?? '',
    leader: nameOf(group, group.leader) ?? null,
    nameservice: neighbours?.self ?? null,
    state: {
      level: worst.level,
      text: findings.map(({ text, sinceMs }) => text.replace('{since}', utc(sinceMs))).join(' '),
      sentences: findings.map(({ next: _next, ...sentence }) => sentence),
      next: worst.next ?? findings.find(({ next }) => next !== null)?.next ?? null,
    },
    blocksKnown: areBlockCountsReliable(condition),
    tolerance: failureToleranceOf(condition),
    healing: repairProgress(stats),
    namenodes: group.members
      .map((listed) => memberOf(listed, group, condition.scheme))
      .sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true })),
    capacity: {
      totalBytes: stats.capacityBytes,
      usedBytes: stats.usedBytes,
      remainingBytes: stats.remainingBytes,
      otherBytes: stats.nonDfsUsedBytes,
    },
    deleted: {
      retentionMs: snapshot.deleteRetentionMs,
      spaceBytes: snapshot.retainedBytes + elsewhere('retainedBytes'),
      isSpaceLow: stats.remainingBytes < stats.capacityBytes * snapshot.minFreeRatio,
    },
    forecast: condition.forecast,
    saved: { compressionBytes: stats.compressionSavedBytes, dedupBytes: stats.sharingSavedBytes },
    store: snapshot.store === undefined ? null : storeOf(snapshot.store),
    backups: backupsOf(snapshot),
    policies: accessPolicyOverview(snapshot),
    counts: {
      files: snapshot.inodes - snapshot.directories + elsewhere('files'),
      directories: snapshot.directories - (neighbours?.copiedDirectories ?? 0) + elsewhere('directories'),
      blocks: stats.blocks + elsewhere('blocks'),
      openFiles: snapshot.openFiles,
      writers: snapshot.writers,
      datanodes: {
        live: stats.liveDatanodes,
        stale: stats.staleDatanodes,
        dead: stats.deadDatanodes,
        decommissioning: nodes(({ adminState }) => adminState === 'DECOMMISSION_INPROGRESS'),
        maintenance: nodes(({ adminState }) => adminState.endsWith('MAINTENANCE')),
      },
      blocksUnderReplicated: stats.lowRedundancyBlocks,
      blocksMissing: stats.missingBlocks + elsewhere('missingBlocks'),
      blocksCorrupt: stats.corruptReplicaBlocks,
      blocksPendingReconstruction: stats.pendingReconstructionBlocks,
      deletionsPending: stats.pendingDeletionBlocks,
      failedVolumes: datanodes.reduce((sum, { failedVolumes }) => sum + failedVolumes, 0),
    },
    safeMode: snapshot.safeMode === undefined ? null : { manual: snapshot.safeModeByHand, text: snapshot.safeMode },
  };
}

function backupsOf({ backups, nowMs }: NamenodeStatusSnapshot): ClusterOverview['backups'] {
  if (backups === undefined) return null;
  return {
    directory: backups.directory,
    ageMs: backups.lastMs === undefined ? null : Math.max(0, nowMs - backups.lastMs),
  };
}

function storeOf(store: NonNullable<NamenodeStatusSnapshot['store']>): ClusterOverview['store'] {
  const ratio = (total: number, count: number): number => Math.round((10 * total) / Math.max(1, count)) / 10;
  return {
    url: store.url,
    available: store.error === undefined,
    checkpointLag: checkpointLag(store),
    cacheHitPercent: ratio(100 * store.hits, store.hits + store.misses),
    readMs: ratio(store.readMs, store.reads),
    checkpointMs: ratio(store.checkpointMs, store.checkpoints),
  };
}

/** Formats a time like "2026-12-20 03:12 UTC". */
function utc(ms: number | null): string {
  if (ms === null) return '';
  return `${new Date(ms).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}

function nameOf({ members }: DescribeGroupResponseProto, id: number): string | undefined {
  return members.find(({ member }) => member.id === id)?.member.name;
}

function memberOf(
  { member, voter, matchIndex, reachable, integrity }: DescribeGroupResponseProto['members'][number],
  group: DescribeGroupResponseProto,
  scheme: string,
): Member {
  const self = member.id === group.self;
  const role = member.role === MemberRole.JOURNAL ? 'journal' : 'namenode';
  return {
    id: member.id,
    name: member.name,
    role,
    state: stateOf(role, member.id === group.leader, self || reachable),
    votes: voter,
    self,
    rpc: member.rpc,
    url: `${scheme}://${member.http}`,
    // A new leader has the match index 0 for a member until that member responds.
    lag:
      matchIndex === undefined || (matchIndex === 0 && !reachable) ? null : Math.max(0, group.lastIndex - matchIndex),
    fetchedPercent: self ? (group.fetchedPercent ?? null) : null,
    condition: integrity === undefined ? null : formatIntegrityCondition(integrity.condition),
    verifiedMs: integrity?.verifiedMs ?? null,
  };
}

/** @param isResponsive whether the member responds; undefined if only the leader would know */
function stateOf(role: Member['role'], isLeader: boolean, isResponsive: boolean | undefined): Member['state'] {
  if (isResponsive === false) return 'unreachable';
  // Clients send their requests to the active member, and a journal node serves none.
  if (isLeader) return role === 'journal' ? 'journal' : 'active';
  if (isResponsive === undefined) return 'unknown';
  return role === 'journal' ? 'journal' : 'standby';
}
