import { type Config, ConfigError, credentialProviderOptions, type Option } from '../config/index.js';
import { readHadoopCredential } from './credential-file.js';

/** PERF: the decryption of one password blocks the thread for about half a second. */
const decrypted = new WeakMap<Config, Map<string, string>>();

/** The password from the first credential provider that has `alias`. Throws ConfigError if a provider cannot be read. */
export function providedPassword(
  config: Config,
  alias: string,
  providers: Option<readonly string[] | undefined>,
): string | undefined {
  const known = decrypted.get(config) ?? new Map<string, string>();
  decrypted.set(config, known);
  const filePassword = config.get(credentialProviderOptions.credentialFilePassword);
  for (const provider of config.get(providers) ?? []) {
    if (known.has(alias)) break;
    try {
      const password = readHadoopCredential(provider, alias, filePassword);
      if (password !== undefined) known.set(alias, password);
    } catch (error) {
      throw ConfigError.ofSource(
        config.sourceOf(providers),
        `${alias} cannot be read from the credential provider ${provider}: ${(error as Error).message}. Correct or remove this provider`,
      );
    }
  }
  return known.get(alias);
}

/**
 * The provided password whose alias is the key of `setting`, or else the value of `setting` if that is allowed
 * (Configuration.getPassword). Throws ConfigError if a provider cannot be read.
 */
export function passwordOf(
  config: Config,
  setting: Option<string | undefined>,
  providers: Option<readonly string[] | undefined>,
): string | undefined {
  const provided = providedPassword(config, setting.key, providers);
  const { clearTextFallback, credentialProviders } = credentialProviderOptions;
  // Hadoop loads each SSL file as a configuration of its own, to which the switch in core-site.xml does not apply.
  const isSwitched =
    providers === credentialProviders || config.sourceOf(setting) === config.sourceOf(clearTextFallback);
  return provided ?? (isSwitched && !config.get(clearTextFallback) ? undefined : config.get(setting));
}
