import { systemClock, systemRandom } from '@rfs/base/system';
import { DfsClient, type DfsClientOptions } from '../dfs/index.js';
import { defaultFsAuthority } from '../namenodes/index.js';
import type { ClientConfig } from './client-config.js';

/**
 * A client with this configuration and login. It connects at its first call, and the caller closes it.
 * @param options by default, the file system is that of the configuration, and clock and random numbers are the system's
 */
export function openClient(
  { config, user, credentials }: Omit<ClientConfig, 'defaultFs'>,
  options: Partial<Omit<DfsClientOptions, keyof ClientConfig>> = {},
): DfsClient {
  const { authority = defaultFsAuthority(config), clock = systemClock, random = systemRandom() } = options;
  return new DfsClient({ ...options, authority, config, user, credentials, clock, random });
}
