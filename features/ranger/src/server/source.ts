import { hostname } from 'node:os';
import { resolve } from 'node:path';
import { type Config, ConfigError, httpsOptions, loadConfig, readConfigFile } from '@rfs/base/config';
import { checkTrustStore, readHadoopCredential } from '@rfs/base/tls';
import { HttpClient } from '@rfs/client/http';
import type { NamenodeEnv } from '@rfs/namenode/environment';
import { unsupportedSettings } from '../plugin-keys.js';
import { rangerOptions as options } from '../settings.js';
import { FilePolicySource, type PolicySource, RangerAdminPolicySource } from '../sources/index.js';
import { pluginSettingsOf } from './plugin-settings.js';

const TRUST_STORE = 'xasecure.policymgr.clientssl.truststore';
const TRUST_STORE_ALIAS = 'sslTrustStore';

/** The source of policies that the settings name, if any. It is not contacted yet. Throws ConfigError. */
export function policySourceOf(
  config: Config,
  { user, credentials }: Pick<NamenodeEnv, 'user' | 'credentials'>,
): PolicySource | undefined {
  const file = config.get(options.policyFile);
  if (file !== undefined) return new FilePolicySource(resolve(file));
  const [urls, service] = [config.get(options.rangerUrls), config.get(options.rangerService)];
  if (config.get(options.rangerAuthorizer) === undefined || !urls || !service) return undefined;
  const isTls = urls.some(({ protocol }) => protocol === 'https:');
  const trust = isTls ? trustOf(config) : config;
  if (isTls) checkTrustStore(trust);
  const http = new HttpClient({ config: trust, user, credentials, scheme: 'https' });
  const name = config.get(options.rangerUser);
  const authorization = `Basic ${Buffer.from(`${name}:${config.get(options.rangerPassword) ?? ''}`).toString('base64')}`;
  return new RangerAdminPolicySource({
    urls,
    service,
    clusterName: pluginSettingsOf(config).clusterName,
    hostName: hostname(),
    logsIn: name !== undefined || credentials?.kerberos() !== undefined,
    fetch: (url, init) =>
      name === undefined
        ? http.fetch(url, init)
        : http.fetchWithoutLogin(url, { ...init, headers: { ...init.headers, authorization } }),
  });
}

/** The settings with the trust store for Ranger Admin. Throws ConfigError. */
function trustOf(config: Config): Config {
  const file = config.get(options.rangerSslFile);
  const ssl = loadConfig({}, { xml: file === undefined ? [] : readConfigFile(file) });
  const unsupported = unsupportedSettings(ssl, {});
  if (unsupported.length > 0) throw new ConfigError(unsupported);
  const setting = (key: string): string => ssl.raw(key) ?? config.raw(key) ?? '';
  if (setting(TRUST_STORE) === '') return config;
  const provider = setting(`${TRUST_STORE}.credential.file`);
  const { truststore, truststorePassword } = httpsOptions;
  const properties = {
    [truststore.key]: setting(TRUST_STORE),
    [truststorePassword.key]: provider === '' ? setting(`${TRUST_STORE}.password`) : passwordIn(provider, config),
  };
  return loadConfig(httpsOptions, { properties });
}

function passwordIn(provider: string, config: Config): string {
  try {
    const password = readHadoopCredential(provider, TRUST_STORE_ALIAS, config.get(httpsOptions.credentialFilePassword));
    if (password === undefined) throw new Error(`it has no password with the alias ${TRUST_STORE_ALIAS}`);
    return password;
  } catch (error) {
    throw ConfigError.ofSource(
      `${provider} (${TRUST_STORE}.credential.file)`,
      `${(error as Error).message}. Run "hadoop credential create ${TRUST_STORE_ALIAS}" for this file, or replace the ` +
        `key with ${TRUST_STORE}.password`,
    );
  }
}
