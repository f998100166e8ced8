import { resolve } from 'node:path';
import { hdfsAuthority, parseAuthority } from '@rfs/base/address';
import {
  type Config,
  ConfigError,
  type ConfigRule,
  clientConfigRules,
  datanodeConfigRules,
  datanodeOptions,
  findUnusedSettings,
  kerberosOptions,
  namenodeOptions,
  type Option,
  type OptionTable,
  securityOptions,
} from '@rfs/base/config';
import type { CommandContext, Feature } from '../../../contract/index.js';
import {
  adviceFinding,
  type DoctorFinding,
  errorFinding,
  okFinding,
  settingsOfFeatures,
} from '../../../contract/index.js';
import { namenodeSettings } from '../../../daemon/index.js';
import { clientConfig, type GenericOptions } from '../../../hadoop/index.js';
import { isReadable } from '../security/kerberos.js';

/**
 * The components that read settings. Each refuses to start with invalid or contradictory values. A client configuration
 * lacks the keys and certificates of daemons, so a daemon's security rules apply only if it has a directory, and not to
 * a user with a token, or one who cannot read its keytab.
 */
function readersOf(features: readonly Feature[]): readonly (readonly [OptionTable, readonly ConfigRule[]])[] {
  const { table, rules } = namenodeSettings(features);
  return [
    [{}, clientConfigRules],
    [table, rules.map((rule) => ifDaemon(rule, namenodeOptions.nameDirs, kerberosOptions.namenodeKeytab))],
    [
      datanodeOptions,
      datanodeConfigRules.map((rule) => ifDaemon(rule, datanodeOptions.dataDirs, kerberosOptions.datanodeKeytab)),
    ],
  ];
}

function ifDaemon(rule: ConfigRule, directories: Option<unknown>, keytab: Option<string | undefined>): ConfigRule {
  const isAboutSecurity = rule.options.some((option) => Object.values<unknown>(securityOptions).includes(option));
  if (!isAboutSecurity) return rule;
  const isClient = (config: Config): boolean => {
    const keytabPath = config.get(keytab);
    if (keytabPath !== undefined && !isReadable(keytabPath)) return true;
    return config.sourceOf(directories) === 'default' || config.get(kerberosOptions.tokenFiles) !== undefined;
  };
  return { ...rule, check: (config) => (isClient(config) ? undefined : rule.check(config)) };
}

/**
 * Settings with wrong values, settings that contradict each other, and settings that rfs does not know or use. With the
 * first two kinds, other checks are not possible: `usable` is false.
 */
export function checkSettings(
  generic: GenericOptions,
  context: CommandContext,
): { readonly found: readonly DoctorFinding[]; readonly usable: boolean } {
  const wrong = new Set<string>();
  let config: Config | undefined;
  // Only daemons read this file.
  const keystores = resolve(
    context.workingDirectory,
    generic.confDirectory ?? context.environment.HADOOP_CONF_DIR ?? '',
    'ssl-server.xml',
  );
  const confFiles = isReadable(keystores) ? [keystores, ...generic.confFiles] : generic.confFiles;
  for (const [table, rules] of readersOf(context.features)) {
    try {
      config = clientConfig({ ...generic, confFiles }, context, table, rules).config;
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      for (const line of error.message.split('\n')) wrong.add(line);
    }
  }
  const found = config === undefined ? [] : namenodeAddresses(config, wrong);
  if (wrong.size > 0 || config === undefined) {
    const next =
      'Daemons and commands do not start with this configuration. Correct it, and run rfs doctor again for the other checks.';
    return { found: [...wrong].map((line) => errorFinding(line, next)), usable: false };
  }
  const { misspelt, missing } = findUnusedSettings(config, settingsOfFeatures(context.features));
  for (const [key, meant] of misspelt) {
    found.push(errorFinding(`${key} is unknown and has no effect.`, `Did you mean ${meant}?`));
  }
  for (const [reason, keys] of missing) {
    const none = `${keys.join(', ')} ${keys.length === 1 ? 'has' : 'have'} no effect.`;
    found.push(adviceFinding(`${none} ${reason}`, 'Remove the setting unless another program needs it.'));
  }
  const { blockTokenFields } = namenodeOptions;
  if (config.get(blockTokenFields) !== 'all') {
    const text = `Because of ${blockTokenFields.key}, block tokens allow as much as in Apache HDFS, and cannot be revoked.`;
    found.push(adviceFinding(text, 'Remove the setting when the last old Apache datanode has been replaced.'));
  }
  const count = config.explicitKeys().length;
  if (count === 0 && generic.fs === undefined) {
    const next = 'Set HADOOP_CONF_DIR to the directory with the configuration of your cluster.';
    found.push(adviceFinding('No configuration was found, so the cluster is assumed to be on this machine.', next));
  }
  return { found: found.length > 0 ? found : [okFinding(`All ${count} settings are valid.`)], usable: true };
}

/**
 * Each namenode of a nameservice needs an address, and fs.defaultFS should name a nameservice.
 * @param wrong gets the addresses that are not valid
 */
function namenodeAddresses(config: Config, wrong: Set<string>): DoctorFinding[] {
  const { nameservices, namenodeIds, namenodeRpcAddress, namenodeHttpAddress, defaultFs } = namenodeOptions;
  const services = config.get(nameservices) ?? [];
  const found: DoctorFinding[] = [];
  for (const service of services) {
    for (const id of config.suffixed(namenodeIds, service) ?? []) {
      for (const option of [namenodeRpcAddress, namenodeHttpAddress]) {
        const key = `${option.key}.${service}.${id}`;
        try {
          if (config.suffixed(option, service, id) !== undefined || option === namenodeHttpAddress) continue;
          const next = `Add it, or remove ${id} from ${namenodeIds.key}.${service}.`;
          found.push(errorFinding(`${key} is not set, so the namenode ${id} has no address.`, next));
        } catch (error) {
          if (!(error instanceof ConfigError)) throw error;
          wrong.add(error.message);
        }
      }
    }
  }
  const authority = parseAuthority(hdfsAuthority(config.get(defaultFs)) ?? '');
  const named = authority?.port === undefined ? authority?.host : undefined;
  if (named !== undefined && services.length > 0 && !services.includes(named)) {
    const next = `Correct one of them, unless ${named} is the host of a namenode.`;
    found.push(
      adviceFinding(`${defaultFs.key} names ${named}, but ${nameservices.key} has only ${services.join(', ')}.`, next),
    );
  }
  return found;
}
