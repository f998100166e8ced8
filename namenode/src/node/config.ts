import { formatAddress } from '@rfs/base/address';
import type { Config } from '@rfs/base/config';
import { isSecure, namenodeOptions as options } from '@rfs/base/config';
import { ownNameservice } from '@rfs/client/namenodes';
import type { ClusterSecret } from '@rfs/protocol/rpc';
import { blockTokenFormatOf } from '@rfs/protocol/tokens';
import type { DeleteRetentionLimits, TrashSettings } from '../active/index.js';
import type {
  AuditSettings,
  BlockTokenSettings,
  ClientCallConfig,
  EdekCacheSettings,
  LeaseLimits,
} from '../clients/index.js';
import { type FederationConfig, SUBTREE_TRANSFER_PAGE_ENTRIES } from '../federation/index.js';
import {
  HOT_STORAGE_POLICY,
  MAX_REENCRYPTED_FILES_PER_COMMAND,
  type NamespaceLimits,
  normalizeProtectedDirectories,
  type StoragePolicy,
  storagePolicyByName,
} from '../namespace/index.js';
import type { CallQueueSettings, RoutingLimits } from '../routing/index.js';

/** The number of entries of a deleted tree that one purge command removes. */
const PURGE_ENTRIES = 1000;
/** With a remote store, each row of a purge may cost a round trip, for which the event loop waits. */
const REMOTE_PURGE_ENTRIES = 100;
/** How long complete and addBlock wait for block reports before they tell the client to retry later. */
const COMPLETE_WAIT_MS = 1000;
/** How long a read waits for this member to catch up before it is forwarded to the leader. */
const OBSERVER_WAIT_MS = 100;

/** The configuration of all services. */
export interface ServiceConfig extends ClientCallConfig {
  readonly leases: LeaseLimits;
  readonly leaseRecheckMs: number;
  /** The longest time that a call waits for reports of replicas. */
  readonly completeWaitMs: number;
  /** The number of entries of a deleted tree that one purge command removes. */
  readonly purgeEntries: number;
  readonly retention: DeleteRetentionLimits;
  readonly edekCache: EdekCacheSettings;
  /** The number of entries of an encryption zone in one slice of a re-encryption. */
  readonly reencryptionEntries: number;
  readonly routing: RoutingLimits;
  readonly callQueue: CallQueueSettings;
  /** The maximum number of files that one user may have open for writing. */
  readonly openFilesPerUser: number;
  readonly federation: FederationConfig;
}

/**
 * The maximum number of calls that may wait for a leader or its response. Their requests use at most a few hundred MB.
 */
const MAX_WAITING_CALLS = 50_000;

/** Decoding more events in one call would hold up other calls. */
const MAX_EVENTS_PER_CALL = 10_000;

/** HdfsConstants.LEASE_SOFTLIMIT_PERIOD. It is not a setting in HDFS either. */
const LEASE_SOFT_LIMIT_MS = 60_000;

/** The settings of the call queue depend on the RPC port: see `callQueueSettings`. */
export function serviceConfig(config: Config): Omit<ServiceConfig, 'callQueue'> {
  return {
    blockSizeBytes: config.get(options.blockSizeBytes),
    bytesPerChecksum: config.get(options.bytesPerChecksum),
    checksumType: config.get(options.checksumType),
    writePacketBytes: config.get(options.writePacketBytes),
    replication: config.get(options.replication),
    fileBufferBytes: config.get(options.fileBufferBytes),
    trashIntervalMinutes: config.get(options.trashIntervalMinutes),
    listingLimit: config.get(options.listingLimit),
    batchedListingLimit: config.get(options.batchedListingLimit),
    corruptFilesLimit: config.get(options.corruptFilesLimit),
    aclsEnabled: config.get(options.aclsEnabled),
    posixAclInheritance: config.get(options.posixAclInheritance),
    symlinksEnabled: config.get(options.symlinksEnabled),
    xattrsEnabled: config.get(options.xattrsEnabled),
    maxXAttrs: config.get(options.maxXAttrs),
    maxXAttrBytes: config.get(options.maxXAttrBytes),
    leases: { softMs: LEASE_SOFT_LIMIT_MS, hardMs: config.get(options.leaseHardLimitMs) },
    leaseRecheckMs: config.get(options.leaseRecheckMs),
    completeWaitMs: COMPLETE_WAIT_MS,
    purgeEntries: config.get(options.store) === '' ? PURGE_ENTRIES : REMOTE_PURGE_ENTRIES,
    retention: {
      minFreeRatio: config.get(options.retentionMinFreeRatio),
      maxInodes: config.get(options.retentionMaxInodes),
      maxMetadataBytes: config.get(options.retentionMaxMetadataBytes),
    },
    storagePolicies: storagePolicyRule(config),
    satisfiesStoragePolicies: config.get(options.satisfierMode) !== 'none',
    defaultStoragePolicy: defaultStoragePolicy(config),
    userEcPolicies: config.get(options.userEcPolicies),
    typeQuotas: config.get(options.typeQuotas),
    eventsPerCall: Math.min(config.get(options.eventsPerCall), MAX_EVENTS_PER_CALL),
    tokens: {
      enabled: isSecure(config) || config.get(options.tokensAlways),
      keyIntervalMs: config.get(options.tokenKeyIntervalMs),
      renewIntervalMs: config.get(options.tokenRenewIntervalMs),
      maxLifetimeMs: config.get(options.tokenMaxLifetimeMs),
      maxPerUser: config.get(options.maxTokensPerUser),
    },
    snapshots: {
      perDirectory: config.get(options.directorySnapshots),
      inAll: config.get(options.allSnapshots),
      maxKeptXAttrBytes: config.get(options.maxKeptXAttrBytes),
      captureOpenFiles: config.get(options.captureOpenFiles),
      diffPageEntries: config.get(options.differencePage),
      ownTrash: config.get(options.snapshotTrash),
    },
    caching: {
      enabled: config.get(options.cachingEnabled),
      rescanMs: config.get(options.cacheRescanMs),
      entriesPerPool: config.get(options.cacheEntriesPerPool),
      poolsPerPage: config.get(options.cachePoolsPerPage),
      directivesPerPage: config.get(options.cacheDirectivesPerPage),
    },
    encryption: {
      zonesPerPage: config.get(options.zonesPerPage),
      statusesPerPage: config.get(options.reencryptionsPerPage),
    },
    edekCache: {
      size: config.get(options.edekCacheSize),
      lowWatermark: config.get(options.edekCacheLowWatermark),
      expiryMs: config.get(options.edekCacheExpiryMs),
    },
    reencryptionEntries: Math.min(config.get(options.reencryptionBatch), MAX_REENCRYPTED_FILES_PER_COMMAND),
    openFilesPerUser: config.get(options.openFilesPerUser),
    routing: {
      observerWaitMs: OBSERVER_WAIT_MS,
      heldCallMs: config.get(options.heldCallMs),
      slowFollowerMs: config.get(options.slowFollowerMs),
      maxWaiting: MAX_WAITING_CALLS,
    },
    federation: {
      rootName: ownNameservice(config) ?? 'rfs',
      rootAddresses: config.get(options.federationRoot)?.map(formatAddress),
      maxRenamedEntries: config.get(options.maximumRenamedEntries),
      pageEntries: SUBTREE_TRANSFER_PAGE_ENTRIES,
    },
  };
}

const MS_PER_MINUTE = 60_000;

export function trashSettings(config: Config): TrashSettings {
  return {
    retentionMs: Math.trunc(config.get(options.trashIntervalMinutes) * MS_PER_MINUTE),
    checkpointMs: Math.trunc(config.get(options.trashCheckpointMinutes) * MS_PER_MINUTE),
    cleansRoots: config.get(options.trashCleansRoots),
    homes: config.get(options.homePrefix).replace(/\/+$/, ''),
    besideSnapshots: config.get(options.snapshotTrash),
  };
}

/** The limits that operations must respect. They go into the log, so that every member has the same ones. */
export function namespaceLimitsFromConfig(config: Config): NamespaceLimits {
  return {
    permissionsEnabled: config.get(options.permissionsEnabled),
    maxComponentLengthBytes: config.get(options.maximumComponentBytes),
    maxDirectoryItems: config.get(options.maximumDirectoryItems),
    minBlockSizeBytes: config.get(options.minimumBlockBytes),
    maxBlocksPerFile: config.get(options.maximumBlocksPerFile),
    minReplication: config.get(options.minReplication),
    maxReplication: config.get(options.replicationMaximum),
    accessTimePrecisionMs: config.get(options.accessTimePrecisionMs),
    protectedDirectories: normalizeProtectedDirectories(config.get(options.protectedDirectories)),
    protectedSubdirectories: config.get(options.protectedSubdirectories),
    ownersSetQuota: config.get(options.ownersSetQuota),
    eventBytes: config.get(options.retainedEventBytes),
    eventMs: config.get(options.retainedEventMs),
    deleteRetentionMs: config.get(options.deleteRetentionMs),
    defaultEcPolicy: config.get(options.defaultEcPolicy),
  };
}

/** The policy of files without a storage policy (BlockStoragePolicySuite.getDefaultPolicyID). */
export function defaultStoragePolicy(config: Config): StoragePolicy {
  return storagePolicyByName(config.get(options.defaultStoragePolicy)) ?? HOT_STORAGE_POLICY;
}

function storagePolicyRule(config: Config): ServiceConfig['storagePolicies'] {
  if (!config.get(options.storagePolicies)) return 'off';
  return config.get(options.storagePoliciesBySuperusers) ? 'superusers' : 'on';
}

/** Undefined if block tokens are disabled. */
export function blockTokenSettings(config: Config, secret: ClusterSecret): BlockTokenSettings | undefined {
  if (!config.get(options.blockTokens)) return undefined;
  const algorithm = config.get(options.dataCipherAlgorithm);
  return {
    deriveKey: (id) => secret.deriveKey('block token', id),
    keyIntervalMs: config.get(options.blockKeyIntervalMs),
    lifetimeMs: config.get(options.blockTokenLifetimeMs),
    format: blockTokenFormatOf(config),
    encryption: config.get(options.encryptDataTransfer) ? { algorithm } : undefined,
  };
}

/** The settings of the audit log, which follow a reconfiguration. */
export function auditSettings(config: Config): AuditSettings {
  return config.live((now) => ({
    skipped: now.get(options.auditSkipped),
    contextLength: now.get(options.callerContextLogged) ? now.get(options.callerContextLength) : undefined,
  }));
}
