import { assert } from '@rfs/base/assert';
import { parseStoreUrl, withoutPassword } from '@rfs/base/config';
import { type Logger, silentLogger } from '@rfs/base/log';
import { systemClock } from '@rfs/base/system';
import type { RemoteEngine } from '../engine.js';

/** Plain data, so that it can be sent to a thread. */
export interface EngineSettings {
  /** A valid value of `rfs.store`. It may contain a password. */
  readonly url: string;
  /** The deadline of each call. */
  readonly timeoutMs: number;
  /** A further nameservice of a federation has its namespace beside the one that the URL names. */
  readonly nameservice?: string | undefined;
}

/** Loads the code of the engine that the URL names. It does not connect yet. */
export async function openEngine(
  { url, timeoutMs, nameservice }: EngineSettings,
  log: Logger = silentLogger,
): Promise<RemoteEngine> {
  const location = parseStoreUrl(url);
  assert(location !== undefined, `${withoutPassword(url)} is the URL of a store`);
  const suffix = nameservice === undefined ? '' : `_${nameservice.toLowerCase().replace(/\W/g, '_')}`;
  if (location.engine === 'postgres') {
    const { PostgresEngine } = await import('./postgres.js');
    return new PostgresEngine({ ...location, table: location.table + suffix }, timeoutMs, systemClock);
  }
  const { TikvEngine } = await import('./tikv.js');
  return new TikvEngine({ ...location, name: location.name + suffix }, timeoutMs, systemClock, log);
}
