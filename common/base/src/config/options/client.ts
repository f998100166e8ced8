import type { ConfigRule } from '../config.js';
import { defineOption, defineOptionalOption } from '../option.js';
import { booleanSetting, byteSizeSetting, durationSetting, enumSetting, integerSetting } from '../option-types.js';
import { commonOptions } from './common.js';
import { blockSizeAlignmentRule } from './rules.js';

/** Settings of the DFS client and the commands. */
export const clientOptions = {
  ...commonOptions,
  failoverAttempts: defineOption({
    key: 'dfs.client.failover.max.attempts',
    type: integerSetting(0),
    default: '15',
    help: 'Maximum number of failover attempts for a call.',
  }),
  failoverSleepBaseMs: defineOption({
    key: 'dfs.client.failover.sleep.base.millis',
    type: durationSetting('ms'),
    default: '500',
    help: 'Initial delay between failover attempts. The delay roughly doubles with each attempt.',
  }),
  failoverSleepMaximumMs: defineOption({
    key: 'dfs.client.failover.sleep.max.millis',
    type: durationSetting('ms'),
    default: '15000',
    help: 'Maximum delay between failover attempts.',
  }),
  failoverRandomOrder: defineOption({
    key: 'dfs.client.failover.random.order',
    type: booleanSetting(),
    default: 'true',
    help: 'Whether the client tries the namenodes in random order.',
  }),
  blockWriteRetries: defineOption({
    key: 'dfs.client.block.write.retries',
    type: integerSetting(0),
    default: '3',
    help: 'Number of times that the client abandons a block and allocates a new one if pipeline setup fails.',
  }),
  locateFollowingBlockRetries: defineOption({
    key: 'dfs.client.block.write.locateFollowingBlock.retries',
    type: integerSetting(0),
    default: '5',
    help: 'Number of times that the client retries addBlock or complete while too few replicas have been reported.',
  }),
  locateFollowingBlockDelayMs: defineOption({
    key: 'dfs.client.block.write.locateFollowingBlock.initial.delay.ms',
    type: durationSetting('ms'),
    default: '400',
    help: 'Initial delay between addBlock or complete retries. The delay doubles with each retry.',
  }),
  locateFollowingBlockMaximumDelayMs: defineOption({
    key: 'dfs.client.block.write.locateFollowingBlock.max.delay.ms',
    type: durationSetting('ms'),
    default: '60000',
    help: 'Maximum delay between addBlock or complete retries.',
  }),
  replaceDatanodeEnabled: defineOption({
    key: 'dfs.client.block.write.replace-datanode-on-failure.enable',
    type: booleanSetting(),
    default: 'true',
    help: 'Whether a datanode that fails in a write pipeline may be replaced.',
  }),
  replaceDatanodePolicy: defineOption({
    key: 'dfs.client.block.write.replace-datanode-on-failure.policy',
    type: enumSetting('DEFAULT', 'ALWAYS', 'NEVER'),
    default: 'DEFAULT',
    help:
      'When a failed pipeline datanode is replaced. DEFAULT: if the replication is at least three, and half of the ' +
      'datanodes have failed or data was flushed.',
  }),
  replaceDatanodeBestEffort: defineOption({
    key: 'dfs.client.block.write.replace-datanode-on-failure.best-effort',
    type: booleanSetting(),
    default: 'false',
    help: 'Whether writing continues with fewer datanodes when no replacement is available.',
  }),
  replaceDatanodeMinimum: defineOption({
    key: 'dfs.client.block.write.replace-datanode-on-failure.min-replication',
    type: integerSetting(0, 32_767),
    default: '0',
    help: 'Minimum number of datanodes with which a write continues if no replacement is found. 0 disables this.',
  }),
  pipelineRecoveryRetries: defineOption({
    key: 'dfs.client.pipeline.recovery.max-retries',
    type: integerSetting(0),
    default: '5',
    help: 'Maximum number of pipeline recoveries for the same packet.',
  }),
  datanodeRestartTimeoutMs: defineOption({
    key: 'dfs.client.datanode-restart.timeout',
    type: durationSetting('s'),
    default: '30',
    help: 'How long a writer waits for a datanode that announced its restart.',
  }),
  excludedNodesExpiryMs: defineOption({
    key: 'dfs.client.write.exclude.nodes.cache.expiry.interval.millis',
    type: durationSetting('ms', 1),
    default: '600000',
    help: 'How long a writer avoids a datanode that failed.',
  }),
  maximumPacketsInFlight: defineOption({
    key: 'dfs.client.write.max-packets-in-flight',
    type: integerSetting(1, 4096),
    default: '80',
    help: 'Maximum number of unacknowledged packets per writer.',
  }),
  checksumCombineMode: defineOption({
    key: 'dfs.checksum.combine.mode',
    type: enumSetting('MD5MD5CRC', 'COMPOSITE_CRC'),
    default: 'MD5MD5CRC',
    help: 'How the checksum of a file is computed. COMPOSITE_CRC does not depend on the block size.',
  }),
  readPrefetchBytes: defineOptionalOption({
    key: 'dfs.client.read.prefetch.size',
    type: byteSizeSetting(1),
    help: 'Range of a file for which a reader prefetches block locations; ten blocks by default.',
  }),
  blockAcquireFailures: defineOption({
    key: 'dfs.client.max.block.acquire.failures',
    type: integerSetting(1),
    default: '3',
    help: 'Number of times that all replicas of a block can fail before the read fails.',
  }),
  hedgedReadThresholdMs: defineOptionalOption({
    key: 'dfs.client.hedged.read.threshold.millis',
    type: durationSetting('ms'),
    help:
      'How long a reader waits for a datanode before it also reads another replica (2 s by default), or decodes a cell ' +
      'of an erasure-coded file from other internal blocks (500 ms by default).',
  }),
  retryWindowBaseMs: defineOption({
    key: 'dfs.client.retry.window.base',
    type: durationSetting('ms'),
    default: '3000',
    help: 'Base delay before a reader retries the replicas of a block.',
  }),
  lastBlockLengthRetries: defineOption({
    key: 'dfs.client.retry.times.get-last-block-length',
    type: integerSetting(0),
    default: '3',
    help: 'Number of attempts to get the length of a block that is being written.',
  }),
  lastBlockLengthRetryMs: defineOption({
    key: 'dfs.client.retry.interval-ms.get-last-block-length',
    type: durationSetting('ms'),
    default: '4000',
    help: 'Delay between attempts to get the length of a block that is being written.',
  }),
  serverDefaultsValidityMs: defineOption({
    key: 'dfs.client.server-defaults.validity.period.ms',
    type: durationSetting('ms'),
    default: '3600000',
    help: "How long the client caches the namenode's server defaults.",
  }),
  datanodeKeepaliveMs: defineOption({
    key: 'dfs.client.socketcache.expiryMsec',
    type: durationSetting('ms'),
    default: '3000',
    help: 'How long an idle connection to a datanode is kept for the next read.',
  }),
  socketCacheCapacity: defineOption({
    key: 'dfs.client.socketcache.capacity',
    type: integerSetting(0),
    default: '16',
    help: 'Maximum number of cached idle connections to datanodes.',
  }),
};

/** Conditions that these settings must meet together. */
export const clientConfigRules: readonly ConfigRule[] = [blockSizeAlignmentRule];
