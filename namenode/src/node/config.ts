import { formatAddress } from '@rfs/base/address';
import { type Config, namenodeOptions as options } from '@rfs/base/config';
import { ownNameservice } from '@rfs/client/namenodes';
import type { ClusterSecret } from '@rfs/protocol/rpc';
import { blockTokenFormatOf } from '@rfs/protocol/tokens';
import { deleteRetentionLimits } from '../active/index.js';
import {
  type AuditSettings,
  type BlockTokenSettings,
  type ClientCallConfig,
  clientCallConfig,
  edekCacheSettings,
} from '../clients/index.js';
import { SUBTREE_TRANSFER_PAGE_ENTRIES } from '../federation/index.js';
import {
  MAX_REENCRYPTED_FILES_PER_COMMAND,
  type NamespaceLimits,
  normalizeProtectedDirectories,
} from '../namespace/index.js';
import { type CallQueueSettings, routingLimits } from '../routing/index.js';

/** The number of entries of a deleted tree that one purge command removes. */
const PURGE_ENTRIES = 1000;
/** With a remote store, each row of a purge may cost a round trip, for which the event loop waits. */
const REMOTE_PURGE_ENTRIES = 100;
/** How long complete and addBlock wait for block reports before they tell the client to retry later. */
const COMPLETE_WAIT_MS = 1000;

/** The configuration of all services. */
export interface ServiceConfig extends ClientCallConfig, Readonly<ReturnType<typeof serviceConfig>> {
  readonly callQueue: CallQueueSettings;
}

/** HdfsConstants.LEASE_SOFTLIMIT_PERIOD. It is not a setting in HDFS either. */
const LEASE_SOFT_LIMIT_MS = 60_000;

/** The settings of the call queue depend on the RPC port: see `callQueueSettings`. */
export function serviceConfig(config: Config) {
  return {
    ...clientCallConfig(config),
    leases: { softMs: LEASE_SOFT_LIMIT_MS, hardMs: config.get(options.leaseHardLimitMs) },
    leaseRecheckMs: config.get(options.leaseRecheckMs),
    completeWaitMs: COMPLETE_WAIT_MS,
    purgeEntries: config.get(options.store) === '' ? PURGE_ENTRIES : REMOTE_PURGE_ENTRIES,
    retention: deleteRetentionLimits(config),
    routing: routingLimits(config),
    edekCache: edekCacheSettings(config),
    reencryptionEntries: Math.min(config.get(options.reencryptionBatch), MAX_REENCRYPTED_FILES_PER_COMMAND),
    openFilesPerUser: config.get(options.openFilesPerUser),
    federation: {
      rootName: ownNameservice(config) ?? 'rfs',
      rootAddresses: config.get(options.federationRoot)?.map(formatAddress),
      maxRenamedEntries: config.get(options.maximumRenamedEntries),
      pageEntries: SUBTREE_TRANSFER_PAGE_ENTRIES,
    },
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
