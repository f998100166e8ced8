import type { Watcher } from '@rfs/namenode/endpoints';
import { get, post, type Route } from '@rfs/namenode/endpoints';
import type { Balancing } from '../balancing.js';
import { balance, balanceRequest } from '../contract/balance.js';

/** Routes for moving blocks from full datanodes to empty ones. */
export function balanceRoutes(balancing: Balancing, watcher: Watcher): readonly Route[] {
  const now = () => ({ ...balancing.state, spreadPercent: spread(watcher) });
  return [
    get('/balance', {
      summary: 'The utilization of the datanodes, and the progress of the balancer that was started on this namenode.',
      by: 'leader',
      query: {},
      reply: balance,
      run: now,
    }),
    post('/balance', {
      summary: 'Starts or stops the balancer.',
      by: 'leader',
      body: balanceRequest,
      reply: balance,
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
function spread(watcher: Watcher) {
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
