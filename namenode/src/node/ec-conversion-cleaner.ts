import { type Config, namenodeOptions as options } from '@rfs/base/config';
import { PeriodicTask } from '@rfs/base/env';
import type { Lifecycle } from '@rfs/base/lifecycle';
import { deleteConversionLeftovers, NamenodeConnector } from '@rfs/client/data-movement';
import type { NamenodeEnv } from '../environment/index.js';
import { hasEcConversions } from '../namespace/index.js';
import type { NamenodeCore } from './core.js';

const CHECK_MS = 1000;

/**
 * While this namenode leads, deletes what conversions leave behind: abandoned copies, and the former blocks of converted files
 * after their grace period. It calls this namenode at `rpcAddress` (host:port).
 */
export function startEcConversionCleaner(
  config: Config,
  { clock, random, log, user, credentials }: NamenodeEnv,
  { machine, blocks, group }: NamenodeCore,
  rpcAddress: string,
  lifecycle: Lifecycle,
): void {
  const graceMs = config.get(options.conversionGraceMs);
  const ids = random.fork('conversion cleaner');
  const hasWork = (): boolean =>
    group.leading &&
    !blocks.safeMode.startup &&
    !machine.state.safeMode &&
    machine.misses.orMiss(() => hasEcConversions(machine.tree)) === true;
  let hadWork = false;
  const clean = async (): Promise<void> => {
    hadWork = hasWork();
    if (!hadWork) return;
    const connector = new NamenodeConnector(rpcAddress, { config, user, credentials }, clock, ids);
    await deleteConversionLeftovers(connector, graceMs).finally(() => connector.close());
  };
  const cleaner = new PeriodicTask(clock, () => Math.max(CHECK_MS, hadWork ? graceMs / 10 : 0), clean, {
    onFailure: (error) => log.warn('the copies of conversions could not be deleted', { reason: String(error) }),
  }).runNow();
  lifecycle.add('conversion cleaner', () => cleaner.stop());
}
