import type { ConfigRule } from '../config.js';
import { option, optional } from '../option.js';
import { boolean, choice, duration, integer, size } from '../types.js';
import { commonOptions } from './common.js';
import { wholeChunksPerBlock } from './rules.js';

/** Settings of the DFS client and the commands. */
export const clientOptions = {
  ...commonOptions,
  failoverAttempts: option({
    key: 'dfs.client.failover.max.attempts',
    type: integer(0),
    default: '15',
    help: 'Maximum number of failover attempts for a call.',
  }),
  failoverSleepBaseMs: option({
    key: 'dfs.client.failover.sleep.base.millis',
    type: duration('ms'),
    default: '500',
    help: 'Initial delay between failover attempts. The delay roughly doubles with each attempt.',
  }),
  failoverSleepMaximumMs: option({
    key: 'dfs.client.failover.sleep.max.millis',
    type: duration('ms'),
    default: '15000',
    help: 'Maximum delay between failover attempts.',
  }),
  failoverRandomOrder: option({
    key: 'dfs.client.failover.random.order',
    type: boolean(),
    default: 'true',
    help: 'Whether the client tries the namenodes in random order.',
  }),
  blockWriteRetries: option({
    key: 'dfs.client.block.write.retries',
    type: integer(0),
    default: '3',
    help: 'Number of times that the client abandons a block and allocates a new one if pipeline setup fails.',
  }),
  locateFollowingBlockRetries: option({
    key: 'dfs.client.block.write.locateFollowingBlock.retries',
    type: integer(0),
    default: '5',
    help: 'Number of times that the client retries addBlock or complete while too few replicas have been reported.',
  }),
  locateFollowingBlockDelayMs: option({
    key: 'dfs.client.block.write.locateFollowingBlock.initial.delay.ms',
    type: duration('ms'),
    default: '400',
    help: 'Initial delay between addBlock or complete retries. The delay doubles with each retry.',
  }),
  locateFollowingBlockMaximumDelayMs: option({
    key: 'dfs.client.block.write.locateFollowingBlock.max.delay.ms',
    type: duration('ms'),
    default: '60000',
    help: 'Maximum delay between addBlock or complete retries.',
  }),
  replaceDatanodeEnabled: option({
    key: 'dfs.client.block.write.replace-datanode-on-failure.enable',
    type: boolean(),
    default: 'true',
    help: 'Whether a datanode that fails in a write pipeline may be replaced.',
  }),
  replaceDatanodePolicy: option({
    key: 'dfs.client.block.write.replace-datanode-on-failure.policy',
    type: choice('DEFAULT', 'ALWAYS', 'NEVER'),
    default: 'DEFAULT',
    help:
      'When a failed pipeline datanode is replaced. DEFAULT: if the replication is at least three, and half of the ' +
      'datanodes have failed or data was flushed.',
  }),
  replaceDatanodeBestEffort: option({
    key: 'dfs.client.block.write.replace-datanode-on-failure.best-effort',
    type: boolean(),
    default: 'false',
    help: 'Whether writing continues with fewer datanodes when no replacement is available.',
  }),
  replaceDatanodeMinimum: option({
    key: 'dfs.client.block.write.replace-datanode-on-failure.min-replication',
    type: integer(0, 32_767),
    default: '0',
    help: 'Minimum number of datanodes with which a write continues if no replacement is found. 0 disables this.',
  }),
  pipelineRecoveryRetries: option({
    key: 'dfs.client.pipeline.recovery.max-retries',
    type: integer(0),
    default: '5',
    help: 'Maximum number of pipeline recoveries for the same packet.',
  }),
  datanodeRestartTimeoutMs: option({
    key: 'dfs.client.datanode-restart.timeout',
    type: duration('s'),
    default: '30',
    help: 'How long a writer waits for a datanode that announced its restart.',
  }),
  excludedNodesExpiryMs: option({
    key: 'dfs.client.write.exclude.nodes.cache.expiry.interval.millis',
    type: duration('ms', 1),
    default: '600000',
    help: 'How long a writer avoids a datanode that failed.',
  }),
  maximumPacketsInFlight: option({
    key: 'dfs.client.write.max-packets-in-flight',
    type: integer(1, 4096),
    default: '80',
    help: 'Maximum number of unacknowledged packets per writer.',
  }),
  checksumCombineMode: option({
    key: 'dfs.checksum.combine.mode',
    type: choice('MD5MD5CRC', 'COMPOSITE_CRC'),
    default: 'MD5MD5CRC',
    help: 'How the checksum of a file is computed. COMPOSITE_CRC does not depend on the block size.',
  }),
  readPrefetchBytes: optional({
    key: 'dfs.client.read.prefetch.size',
    type: size(1),
    help: 'Range of a file for which a reader prefetches block locations; ten blocks by default.',
  }),
  blockAcquireFailures: option({
    key: 'dfs.client.max.block.acquire.failures',
    type: integer(1),
    default: '3',
    help: 'Number of times that all replicas of a block can fail before the read fails.',
  }),
  slowInternalBlockMs: option({
    key: 'dfs.client.hedged.read.threshold.millis',
    type: duration('ms'),
    default: '500',
    help: 'Timeout for reading a cell from an internal block of an erasure-coded file. After it, the cell is decoded from other internal blocks.',
  }),
  retryWindowBaseMs: option({
    key: 'dfs.client.retry.window.base',
    type: duration('ms'),
    default: '3000',
    help: 'Base delay before a reader retries the replicas of a block.',
  }),
  lastBlockLengthRetries: option({
    key: 'dfs.client.retry.times.get-last-block-length',
    type: integer(0),
    default: '3',
    help: 'Number of attempts to get the length of a block that is being written.',
  }),
  lastBlockLengthRetryMs: option({
    key: 'dfs.client.retry.interval-ms.get-last-block-length',
    type: duration('ms'),
    default: '4000',
    help: 'Delay between attempts to get the length of a block that is being written.',
  }),
  serverDefaultsValidityMs: option({
    key: 'dfs.client.server-defaults.validity.period.ms',
    type: duration('ms'),
    default: '3600000',
    help: "How long the client caches the namenode's server defaults.",
  }),
  datanodeKeepaliveMs: option({
    key: 'dfs.client.socketcache.expiryMsec',
    type: duration('ms'),
    default: '3000',
    help: 'How long an idle connection to a datanode is kept for the next read.',
  }),
  socketCacheCapacity: option({
    key: 'dfs.client.socketcache.capacity',
    type: integer(0),
    default: '16',
    help: 'Maximum number of cached idle connections to datanodes.',
  }),
};

/** Conditions that these settings must meet together. */
export const clientRules: readonly ConfigRule[] = [wholeChunksPerBlock];
