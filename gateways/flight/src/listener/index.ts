import { type Address, type Config, flightOptions } from '@rfs/base/config';
import type { Logger } from '@rfs/base/log';
import { FlightListener } from './listener.js';

interface Daemon {
  close(): Promise<void>;
}

/**
 * Starts a daemon, and before it the Flight port if one is configured. The daemon gets the address, because it
 * advertises the address to other daemons.
 */
export async function startDaemonWithFlight(
  config: Config,
  log: Logger,
  start: (address: Address | undefined) => Promise<Daemon>,
): Promise<Daemon> {
  const address = config.get(flightOptions.flightAddress);
  if (address === undefined) return start(undefined);
  const listener = await FlightListener.open(address, config, log);
  const daemon = await start(listener.address);
  return {
    close: () => {
      listener.close();
      return daemon.close();
    },
  };
}
