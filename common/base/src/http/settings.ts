import { hostname } from 'node:os';
import { hdfsAuthority, parseAuthority } from '../address/index.js';
import { type Config, clientOptions, webOptions } from '../config/index.js';
import type { CrossSitePolicy } from './cross-site-policy.js';

/**
 * The policy that the settings give to a daemon's HTTP port.
 * @param hosts the names under which this daemon announces itself
 * @param origins the origins of the consoles that it knows
 */
export function crossSitePolicyFromConfig(
  config: Config,
  hosts: readonly string[],
  origins: () => readonly string[] = () => [],
): CrossSitePolicy {
  const defaultFs = parseAuthority(hdfsAuthority(config.get(clientOptions.defaultFs)) ?? '');
  const configured = config.get(webOptions.allowedOrigins) ?? [];
  return {
    ownHosts: [hostname(), ...hosts, ...(defaultFs === undefined ? [] : [defaultFs.host])],
    allowedHosts: config.get(webOptions.allowedHosts),
    allowedOrigins: () => [...configured, ...origins()],
  };
}
