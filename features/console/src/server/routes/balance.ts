import type { ClusterStateWatcher } from '@rfs/namenode/endpoints';
import { type ApiRoute, defineGetRoute, definePostRoute } from '@rfs/namenode/endpoints';
import type { BalancerRunner } from '../balancer-runner.js';
import { balanceRequestSchema, balancerStatusSchema } from '../contract/balance.js';

/** Routes for moving blocks from full datanodes to empty ones. */
export function balanceRoutes(balancing: BalancerRunner, watcher: ClusterStateWatcher): readonly ApiRoute[] {
  const now = () => ({ ...balancing.state, spreadPercent: spread(watcher) });
  return [
    defineGetRoute('/balance', {
      summary: 'The utilization of the datanodes, and the progress of the balancer that was started on this namenode.',
      by: 'leader',
      query: {},
      reply: balancerStatusSchema,
      run: now,
    }),
    definePostRoute('/balance', {
      summary: 'Starts or stops the balancer.',
      by: 'leader',
      body: balanceRequestSchema,
      reply: balancerStatusSchema,
      action: ({ body: { run } }) => `${run ? 'Started' : 'Stopped'} the balancer.`,
      run: ({ body: { run, threshold } }) => {
        if (run) balancing.start(threshold);
        else balancing.stop();
        return now();
      },
    }),
  ];
}

/** The usage in percent of the emptiest, the median and the fullest datanode in service. */
function spread(watcher: ClusterStateWatcher) {
  const shares = watcher
    .datanodes()
    .datanodes.filter(
      ({ state, admin, capacityBytes }) => state !== 'dead' && admin === 'in-service' && capacityBytes > 0,
    )
    .map(({ usedBytes, capacityBytes }) => (100 * usedBytes) / capacityBytes)
    .sort((a, b) => a - b);
  if (shares.length === 0) return null;
  return { min: shares[0] ?? 0, median: shares[shares.length >> 1] ?? 0, max: shares.at(-1) ?? 0 };
}
