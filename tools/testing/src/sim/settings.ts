import type { Random } from '@rfs/base/env';
import { type BlockManagerConfig, DEFAULT_BLOCK_MANAGER_CONFIG } from '@rfs/namenode/blocks';
import type { BlockTokenSettings } from '@rfs/namenode/clients';
import { HOT_STORAGE_POLICY } from '@rfs/namenode/namespace';
import type { ServiceConfig } from '@rfs/namenode/node';

/** The heartbeat interval of datanodes. */
const SIM_DATANODE_HEARTBEAT_MS = 1500;

/** Small values, so that new segments begin and old ones are cut all the time. */
export const SIM_JOURNAL_LIMITS = {
  segmentBytes: 8 << 10,
  writeBytes: 4 << 10,
  retainedBytes: 8 << 10,
  retainedMs: 20_000,
  fullRetryMs: 500,
};

/**
 * Only a few entries in one append message, so that a member needs many messages to catch up. Only a few hundred
 * entries in memory, so that older ones are read from the journal.
 */
export const SIM_RAFT_SETTINGS = {
  tickMs: 100,
  electionTicks: 10,
  leaseTicks: 5,
  appendBytes: 300,
  cacheBytes: 64 << 10,
};

/** Settings of the services. The times are short, so that leases expire and are recovered. */
export const SIM_SERVICE_CONFIG: ServiceConfig = {
  blockSizeBytes: 1 << 20,
  bytesPerChecksum: 512,
  checksumType: 'CRC32C',
  writePacketBytes: 65_536,
  replication: 3,
  fileBufferBytes: 4096,
  trashIntervalMinutes: 0,
  listingLimit: 100,
  tokens: {
    enabled: true,
    keyIntervalMs: 10_000,
    renewIntervalMs: 1e8,
    maxLifetimeMs: 1e9,
    maxPerUser: 1e6,
  },
  batchedListingLimit: 10,
  corruptFilesLimit: 10,
  aclsEnabled: true,
  posixAclInheritance: true,
  overwriteKeepsPrivacy: true,
  symlinksEnabled: true,
  xattrsEnabled: true,
  maxXAttrs: 3,
  maxXAttrBytes: 100,
  leases: { softMs: 8000, hardMs: 25_000 },
  leaseRecheckMs: 2000,
  completeWaitMs: 300,
  purgeEntries: 4,
  retention: { minFreeRatio: 0.1, maxInodes: 40, maxMetadataBytes: 1 << 30 },
  storagePolicies: 'on',
  satisfiesStoragePolicies: true,
  defaultStoragePolicy: HOT_STORAGE_POLICY,
  typeQuotas: true,
  userEcPolicies: true,
  eventsPerCall: 1000,
  snapshots: {
    perDirectory: 100,
    inAll: 100,
    maxKeptXAttrBytes: 2 ** 30,
    diffPageEntries: 3,
    ownTrash: false,
    captureOpenFiles: false,
  },
  caching: { enabled: true, rescanMs: 5000, entriesPerPool: 1000, poolsPerPage: 2, directivesPerPage: 2 },
  encryption: { zonesPerPage: 2, statusesPerPage: 2 },
  edekCache: { size: 4, lowWatermark: 0.3, expiryMs: 60_000 },
  reencryptionEntries: 3,
  routing: { observerWaitMs: 100, heldCallMs: 5000, slowFollowerMs: 200, maxWaiting: 1000 },
  callQueue: {
    weights: [2, 1],
    thresholds: [0.5],
    decayPeriodMs: 5000,
    decayFactor: 0.5,
    serviceUsers: [],
    changeCost: 1,
    backoffAtCalls: 1000,
    shownUsers: 10,
  },
  openFilesPerUser: 1e6,
  federation: { rootName: 'ns1', rootAddresses: undefined, maxRenamedEntries: 1000, pageEntries: 4 },
};

/** The times are far longer than the errors of the machines' clocks. */
export const SIM_BLOCK_TOKENS: BlockTokenSettings = {
  deriveKey: (id) => Buffer.alloc(32, `key ${id}`),
  keyIntervalMs: 1e9,
  lifetimeMs: 1e9,
  format: { encoding: 'protobuf' },
  encryption: undefined,
};

/** Datanodes soon count as dead, and orders without a result are soon repeated. */
export const SIM_BLOCK_MANAGER_CONFIG: BlockManagerConfig = {
  ...DEFAULT_BLOCK_MANAGER_CONFIG,
  heartbeatIntervalMs: SIM_DATANODE_HEARTBEAT_MS,
  heartbeatRecheckMs: 1000,
  staleIntervalMs: 5000,
  explicitSilenceMs: 2 * SIM_DATANODE_HEARTBEAT_MS,
  minPulledCopyBytes: 8,
  redundancyIntervalMs: 1000,
  decommissionIntervalMs: 2000,
  pendingTimeoutMs: 8000,
  maxReportLeases: 2,
  maxRfsReportLeases: undefined,
  safeModeExtensionMs: 0,
  bucketRangeBits: 1,
  reportLeaseMs: 5000,
  considerLoadFactor: 0,
  parityScanBytesPerSecond: 100_000,
  parityScanPeriodMs: 60_000,
};

/** The timeouts and sizes in which a world differs from the constants above. */
export interface SimSettings {
  readonly raft?: Partial<typeof SIM_RAFT_SETTINGS>;
  readonly journal?: Partial<typeof SIM_JOURNAL_LIMITS>;
  readonly services?: Partial<ServiceConfig>;
  readonly blocks?: Partial<BlockManagerConfig>;
}

export function drawSettings(random: Random): SimSettings {
  const one = <T>(...choices: T[]): T => choices[random.below(choices.length)]!;
  const heartbeatIntervalMs = one(1000, 1500, 3000);
  const softMs = one(3000, 8000, 20_000);
  return {
    raft: {
      // As in the product, a lease outlasts the time between two heartbeats.
      ...one({ electionTicks: 6, leaseTicks: 4 }, {}, { electionTicks: 20, leaseTicks: 10 }),
      appendBytes: one(100, 300, 4096),
      cacheBytes: one(16, 64, 1024) << 10,
    },
    journal: { segmentBytes: one(8, 8, 32) << 10, retainedMs: one(2000, 20_000) },
    services: {
      leases: { softMs, hardMs: 3 * softMs },
      completeWaitMs: one(20, 300),
      purgeEntries: one(1, 4, 100),
      reencryptionEntries: one(1, 3, 100),
      federation: { ...SIM_SERVICE_CONFIG.federation, pageEntries: one(2, 4, 50) },
    },
    blocks: {
      heartbeatIntervalMs,
      staleIntervalMs: 3 * heartbeatIntervalMs + 500,
      explicitSilenceMs: 2 * heartbeatIntervalMs,
      minPulledCopyBytes: one(1, 8, 1 << 20),
      redundancyIntervalMs: one(300, 1000, 3000),
      pendingTimeoutMs: one(4000, 8000, 20_000),
      maxReportLeases: one(1, 2, 6),
      bucketRangeBits: one(1, 1, 4),
    },
  };
}

/** The settings of a world's block managers. */
export function blockManagerConfigOf({ blocks }: SimSettings): BlockManagerConfig {
  return { ...SIM_BLOCK_MANAGER_CONFIG, ...blocks };
}
