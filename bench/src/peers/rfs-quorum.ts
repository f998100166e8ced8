import { readMetrics } from './metrics.js';
import { type BenchmarkedSystemName, SERVER_AND_LOAD_CORES } from './peer.js';
import type { RfsQuorum } from './quorum.js';
import { rfsUp } from './rfs.js';

/**
 * Starts three rfs namenodes, or two and a journal node with `2+1`. With `restarts`, daemons that die are restarted.
 * `settings` are name=value.
 */
export async function startRfsQuorum(
  directory: string,
  restarts = false,
  settings: readonly string[] = [],
  namenodes = '3',
  { name, checkout }: BenchmarkedSystemName = { name: 'rfs' },
): Promise<RfsQuorum> {
  const args = [
    '--namenodes',
    namenodes,
    '--datanodes',
    '0',
    '--dir',
    directory,
    ...(restarts ? [] : ['--no-restart']),
  ];
  for (const setting of settings) args.push('-D', setting);
  const { description, stop } = await rfsUp(args, SERVER_AND_LOAD_CORES, checkout);
  const active = description.namenodes.find(({ state }) => state === 'active');
  if (active === undefined) throw new Error('no namenode is active');
  const term = async () => (await readMetrics(active.http))('rfs_raft_term');
  return { name, active, others: description.namenodes.filter((one) => one !== active), term, stop };
}
