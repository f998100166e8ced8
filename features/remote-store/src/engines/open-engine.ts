import { assert } from '@rfs/base/assert';
import { parseStoreUrl, redactUrlPassword } from '@rfs/base/config';
import { type Logger, silentLogger } from '@rfs/base/log';
import { systemClock } from '@rfs/base/system';
import type { RemoteStoreEngine, RemoteStoreEngineSettings } from '@rfs/namenode/store';

/** Loads the code of the engine that the URL names. It does not connect yet. */
export async function openEngine(
  { url, timeoutMs, nameservice }: RemoteStoreEngineSettings,
  log: Logger = silentLogger,
): Promise<RemoteStoreEngine> {
  const location = parseStoreUrl(url);
  assert(location !== undefined, `${redactUrlPassword(url)} is the URL of a store`);
  const suffix = nameservice === undefined ? '' : `_${nameservice.toLowerCase().replace(/\W/g, '_')}`;
  if (location.engine === 'postgres') {
    const { PostgresEngine } = await import('./postgres.js');
    return new PostgresEngine({ ...location, table: location.table + suffix }, timeoutMs, systemClock);
  }
  const { TikvEngine } = await import('./tikv.js');
  return new TikvEngine({ ...location, name: location.name + suffix }, timeoutMs, systemClock, log);
}
