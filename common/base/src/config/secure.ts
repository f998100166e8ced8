import type { Config } from './config.js';
import { securityOptions } from './options/security/security.js';

/** True if callers must authenticate. */
export function isSecure(config: Config): boolean {
  return config.get(securityOptions.authentication) !== 'simple';
}
