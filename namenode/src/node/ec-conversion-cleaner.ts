import { type Config, namenodeOptions as options } from '@rfs/base/config';
import { pause } from '@rfs/base/env';
import type { Lifecycle } from '@rfs/base/lifecycle';
import { deleteConversionLeftovers, NamenodeConnector } from '@rfs/client/data-movement';
import { hasEcConversions } from '../namespace/index.js';
import type { NamenodeCore } from './core.js';
import type { NamenodeEnv } from './env.js';

const CHECK_MS = 1000;

/**
 * While this namenode leads, deletes what conversions leave behind: abandoned copies, and the former blocks of converted files
 * after their grace period. It calls this namenode at `rpcAddress` (host:port).
 */
export function startEcConversionCleaner(
  config: Config,
  { clock, random, log, user, credentials, fatal }: NamenodeEnv,
  { machine, blocks, group }: NamenodeCore,
  rpcAddress: string,
  lifecycle: Lifecycle,
): void {
  const graceMs = config.get(options.conversionGraceMs);
  const ids = random.fork('conversion cleaner');
  const stop = new AbortController();
  lifecycle.add('conversion cleaner', () => stop.abort());
  const hasWork = (): boolean =>
    group.leading &&
    !blocks.safeMode.startup &&
    !machine.state.safeMode &&
    machine.misses.orMiss(() => hasEcConversions(machine.tree)) === true;
  const clean = async (): Promise<void> => {
    const connector = new NamenodeConnector(rpcAddress, { config, user, credentials }, clock, ids);
    try {
      await deleteConversionLeftovers(connector, graceMs);
    } catch (error) {
      if (!stop.signal.aborted) log.warn('the copies of conversions could not be deleted', { reason: String(error) });
    } finally {
      connector.close();
    }
  };
  const loop = async (): Promise<void> => {
    while (!stop.signal.aborted) {
      const cleans = hasWork();
      if (cleans) await clean();
      await pause(clock, Math.max(CHECK_MS, cleans ? graceMs / 10 : 0), stop.signal);
    }
  };
  loop().catch(fatal);
}
