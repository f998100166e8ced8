import { defineOption, defineOptionalOption } from '../option.js';
import { booleanSetting, byteSizeSetting, durationSetting, integerSetting, stringSetting } from '../option-types.js';

/** Settings of `rfs balancer` besides those of every client. Keys and defaults are HDFS's. */
export const balancerOptions = {
  keytabEnabled: defineOption({
    key: 'dfs.balancer.keytab.enabled',
    type: booleanSetting(),
    default: 'false',
    help: 'Whether the balancer logs in from a keytab, so that it can run beyond the lifetime of a ticket.',
  }),
  keytabFile: defineOptionalOption({
    key: 'dfs.balancer.keytab.file',
    type: stringSetting(),
    help: 'The keytab of the balancer.',
  }),
  principal: defineOptionalOption({
    key: 'dfs.balancer.kerberos.principal',
    type: stringSetting(),
    help: 'The principal of the balancer, which must be a superuser.',
  }),
  movers: defineOption({
    key: 'dfs.balancer.moverThreads',
    type: integerSetting(1),
    default: '1000',
    help: 'Maximum number of concurrent replica moves in the cluster.',
  }),
  concurrentMoves: defineOption({
    key: 'dfs.datanode.balance.max.concurrent.moves',
    type: integerSetting(1),
    default: '100',
    help: 'Maximum number of concurrent replica moves per datanode. Datanodes also enforce their own limit.',
  }),
  getBlocksBytes: defineOption({
    key: 'dfs.balancer.getBlocks.size',
    type: byteSizeSetting(1),
    default: '2g',
    help: 'Total size of the blocks that the balancer fetches from a namenode in one request.',
  }),
  minBlockBytes: defineOption({
    key: 'dfs.balancer.getBlocks.min-block-size',
    type: byteSizeSetting(1),
    default: '10m',
    help: 'Minimum size of a block that the balancer moves.',
  }),
  hotBlockMs: defineOption({
    key: 'dfs.balancer.getBlocks.hot-time-interval',
    type: durationSetting('ms', 0),
    default: '0',
    help: 'Blocks of files that were read within this time are moved last; 0 treats all blocks alike.',
  }),
  maxMovedBytes: defineOption({
    key: 'dfs.balancer.max-size-to-move',
    type: byteSizeSetting(1),
    default: '10g',
    help: 'Maximum number of bytes that one datanode sends or receives in one iteration.',
  }),
  moveTimeoutMs: defineOption({
    key: 'dfs.balancer.block-move.timeout',
    type: durationSetting('ms', 0),
    default: '0',
    help: 'Timeout of a block move; 0 waits as long as the datanode reports progress.',
  }),
  noMoveMs: defineOption({
    key: 'dfs.balancer.max-no-move-interval',
    type: durationSetting('ms', 0),
    default: '60000',
    help: 'If nothing could be moved from a datanode for this long, the iteration skips it.',
  }),
  maxIterationMs: defineOption({
    key: 'dfs.balancer.max-iteration-time',
    type: durationSetting('ms', Number.NEGATIVE_INFINITY),
    default: '1200000',
    help: 'Maximum duration of an iteration, after which it starts no more moves. A negative value means no limit.',
  }),
  heartbeatIntervalMs: defineOption({
    key: 'dfs.heartbeat.interval',
    type: durationSetting('s', 1),
    default: '3',
    help:
      'The pause between iterations is twice this plus dfs.namenode.redundancy.interval.seconds, so that reports ' +
      'are up to date.',
  }),
  redundancyIntervalMs: defineOption({
    key: 'dfs.namenode.redundancy.interval.seconds',
    type: durationSetting('s', 1),
    default: '3',
    help: 'Part of the pause between iterations, see dfs.heartbeat.interval.',
  }),
};
