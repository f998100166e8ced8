import { option, optional } from '../option.js';
import { boolean, duration, integer, size, text } from '../types.js';

/** Settings of `rfs balancer` besides those of every client. Keys and defaults are HDFS's. */
export const balancerOptions = {
  keytabEnabled: option({
    key: 'dfs.balancer.keytab.enabled',
    type: boolean(),
    default: 'false',
    help: 'Whether the balancer logs in from a keytab, so that it can run beyond the lifetime of a ticket.',
  }),
  keytabFile: optional({ key: 'dfs.balancer.keytab.file', type: text(), help: 'The keytab of the balancer.' }),
  principal: optional({
    key: 'dfs.balancer.kerberos.principal',
    type: text(),
    help: 'The principal of the balancer, which must be a superuser.',
  }),
  movers: option({
    key: 'dfs.balancer.moverThreads',
    type: integer(1),
    default: '1000',
    help: 'Maximum number of concurrent replica moves in the cluster.',
  }),
  concurrentMoves: option({
    key: 'dfs.datanode.balance.max.concurrent.moves',
    type: integer(1),
    default: '100',
    help: 'Maximum number of concurrent replica moves per datanode. Datanodes also enforce their own limit.',
  }),
  getBlocksBytes: option({
    key: 'dfs.balancer.getBlocks.size',
    type: size(1),
    default: '2g',
    help: 'Total size of the blocks that the balancer fetches from a namenode in one request.',
  }),
  minBlockBytes: option({
    key: 'dfs.balancer.getBlocks.min-block-size',
    type: size(1),
    default: '10m',
    help: 'Minimum size of a block that the balancer moves.',
  }),
  hotBlockMs: option({
    key: 'dfs.balancer.getBlocks.hot-time-interval',
    type: duration('ms', 0),
    default: '0',
    help: 'Blocks of files that were read within this time are moved last; 0 treats all blocks alike.',
  }),
  maxMovedBytes: option({
    key: 'dfs.balancer.max-size-to-move',
    type: size(1),
    default: '10g',
    help: 'Maximum number of bytes that one datanode sends or receives in one iteration.',
  }),
  moveTimeoutMs: option({
    key: 'dfs.balancer.block-move.timeout',
    type: duration('ms', 0),
    default: '0',
    help: 'Timeout of a block move; 0 waits as long as the datanode reports progress.',
  }),
  noMoveMs: option({
    key: 'dfs.balancer.max-no-move-interval',
    type: duration('ms', 0),
    default: '60000',
    help: 'If nothing could be moved from a datanode for this long, the iteration skips it.',
  }),
  maxIterationMs: option({
    key: 'dfs.balancer.max-iteration-time',
    type: duration('ms', Number.NEGATIVE_INFINITY),
    default: '1200000',
    help: 'Maximum duration of an iteration, after which it starts no more moves. A negative value means no limit.',
  }),
  heartbeatIntervalMs: option({
    key: 'dfs.heartbeat.interval',
    type: duration('s', 1),
    default: '3',
    help:
      'The pause between iterations is twice this plus dfs.namenode.redundancy.interval.seconds, so that reports ' +
      'are up to date.',
  }),
  redundancyIntervalMs: option({
    key: 'dfs.namenode.redundancy.interval.seconds',
    type: duration('s', 1),
    default: '3',
    help: 'Part of the pause between iterations, see dfs.heartbeat.interval.',
  }),
};
