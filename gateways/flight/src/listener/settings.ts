import {
  type Config,
  clientOptions,
  flightOptions,
  httpSecurityOptions,
  isSecure,
  loadConfig,
  namenodeOptions,
  securityOptions,
  webOptions,
} from '@rfs/base/config';
import { type Logger, openLog } from '@rfs/base/log';
import { systemClock } from '@rfs/base/system';
import { clusterCertificate } from '@rfs/base/tls';
import { HttpClient } from '@rfs/client/http';
import { Credentials } from '@rfs/protocol/rpc';
import type { CallerAuthSettings } from '../authentication/index.js';

/** The settings that the Flight proxy and its workers read. */
const TABLE = {
  ...clientOptions,
  ...flightOptions,
  ...webOptions,
  ...httpSecurityOptions,
  logLevel: namenodeOptions.logLevel,
};

/** Parses the daemon's settings for the proxy or a worker. */
export function readSettings(properties: Readonly<Record<string, string>>): {
  readonly config: Config;
  readonly log: Logger;
  readonly callers: CallerAuthSettings;
  /** An HTTP client that trusts the cluster's certificates. Requests on behalf of a caller must use `as`. */
  readonly http: HttpClient;
} {
  const config = loadConfig(TABLE, { properties });
  const log = openLog({ level: config.get(TABLE.logLevel), clock: systemClock }).logger;
  const directory = config.get(securityOptions.tlsDirectory);
  const certificate = directory === undefined ? undefined : clusterCertificate(directory);
  const [staticUser, userPattern] = [config.get(TABLE.staticWebUser), config.get(TABLE.webUserPattern).whole];
  return {
    config,
    log,
    callers: { staticUser, userPattern, isSecure: isSecure(config) },
    http: new HttpClient({ config, user: staticUser, credentials: new Credentials(config, { certificate }) }),
  };
}
