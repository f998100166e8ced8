import type { Config } from './config.js';
import { securityOptions } from './options/security/security.js';

/** True when callers must prove who they are. */
export function isSecure(config: Config): boolean {
  return config.get(securityOptions.authentication) !== 'simple';
}
