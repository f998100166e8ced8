import { hostname } from 'node:os';
import { resolve } from 'node:path';
import { type Config, httpsOptions, loadConfig, readConfigFile } from '@rfs/base/config';
import { HttpClient } from '@rfs/client/http';
import type { NamenodeEnv } from '@rfs/namenode/node';
import { rangerOptions as options } from '../settings.js';
import { AdminSource, FileSource, type PolicySource } from '../sources/index.js';

/** The source of policies that the settings name, if any. It is not contacted yet. */
export function policySourceOf(config: Config, { user, credentials }: NamenodeEnv): PolicySource | undefined {
  const file = config.get(options.policyFile);
  if (file !== undefined) return new FileSource(resolve(file));
  const [urls, service] = [config.get(options.rangerUrls), config.get(options.rangerService)];
  if (config.get(options.rangerAuthorizer) === undefined || !urls || !service) return undefined;
  const isTls = urls.some(({ protocol }) => protocol === 'https:');
  const http = new HttpClient({ config: isTls ? trustOf(config) : config, user, credentials, scheme: 'https' });
  const name = config.get(options.rangerUser);
  const authorization = `Basic ${Buffer.from(`${name}:${config.get(options.rangerPassword) ?? ''}`).toString('base64')}`;
  return new AdminSource({
    urls,
    service,
    clusterName: config.get(options.rangerClusterName),
    hostName: hostname(),
    logsIn: name !== undefined || credentials?.kerberos() !== undefined,
    fetch: (url, init) =>
      name === undefined
        ? http.fetch(url, init)
        : http.fetchWithoutLogin(url, { ...init, headers: { ...init.headers, authorization } }),
  });
}

/** The settings with the trust store for Ranger Admin. */
function trustOf(config: Config): Config {
  const file = config.get(options.rangerSslFile);
  if (file === undefined) return config;
  const { truststore, truststorePassword } = httpsOptions;
  const given = loadConfig({}, { xml: readConfigFile(file) });
  const properties = {
    [truststore.key]: given.raw('xasecure.policymgr.clientssl.truststore') ?? '',
    [truststorePassword.key]: given.raw('xasecure.policymgr.clientssl.truststore.password') ?? '',
  };
  return loadConfig({ truststore, truststorePassword }, { properties });
}
