import type { Config, ConfigRule } from '@rfs/base/config';
import {
  accessPolicyOptions,
  ConfigError,
  defineOption,
  defineOptionalOption,
  types,
  userAndGroupOptions,
} from '@rfs/base/config';
import { unsupportedSettings } from './plugin-keys.js';

/** Access policies (docs/secure/ranger.md). Most keys are those of ranger-hdfs-security.xml. */
export const rangerOptions = {
  ...accessPolicyOptions,
  rangerService: defineOptionalOption({
    key: 'ranger.plugin.hdfs.service.name',
    type: types.stringSetting(),
    help: 'The service name of this file system in Ranger.',
  }),
  rangerUrls: defineOptionalOption({
    key: 'ranger.plugin.hdfs.policy.rest.url',
    type: {
      expects: 'addresses that begin with http:// or https://, separated by commas',
      parse: (value) => {
        const urls = value.split(',').map((each) => types.urlSetting().parse(each.trim()));
        return urls.every((url) => url !== undefined) ? urls : undefined;
      },
    },
    help: 'The address of Ranger Admin. If several are listed, the next is tried when one fails.',
  }),
  rangerUser: defineOptionalOption({
    key: 'ranger.plugin.hdfs.policy.rest.client.username',
    variable: 'RFS_RANGER_USER',
    type: types.stringSetting(),
    help: 'The user for basic authentication to Ranger Admin. If unset, a namenode with Kerberos uses its ticket.',
  }),
  rangerPassword: defineOptionalOption({
    key: 'ranger.plugin.hdfs.policy.rest.client.password',
    variable: 'RFS_RANGER_PASSWORD',
    type: types.stringSetting(),
    help: 'The password for basic authentication to Ranger Admin.',
  }),
  rangerSslFile: defineOptionalOption({
    key: 'ranger.plugin.hdfs.policy.rest.ssl.config.file',
    type: types.stringSetting(),
    help:
      "A file whose xasecure.policymgr.clientssl.truststore has the CA of Ranger Admin's HTTPS. By default it is that " +
      'of ssl.client.truststore.location.',
  }),
  rangerPollMs: defineOption({
    key: 'ranger.plugin.hdfs.policy.pollIntervalMs',
    type: types.durationSetting('ms', 10),
    default: '30000',
    help: 'Interval at which the leader polls Ranger Admin or reads rfs.ranger.policy.file.',
  }),
  rangerFallback: defineOptionalOption({
    key: 'xasecure.add-hadoop-authorization',
    type: types.booleanSetting(),
    help:
      'Whether file modes and ACLs apply when no policy decides. Otherwise access is denied. By default false with ' +
      'Ranger Admin, and true with rfs.ranger.policy.file.',
  }),
  rangerClusterName: defineOption({
    key: 'ranger.plugin.hdfs.access.cluster.name',
    type: types.stringSetting(),
    default: '',
    help: 'The name of this cluster in the conditions of policies, and in audit records.',
  }),
  rangerClusterType: defineOption({
    key: 'ranger.plugin.hdfs.access.cluster.type',
    type: types.stringSetting(),
    default: '',
    help: 'The type of this cluster in the conditions of policies.',
  }),
  rangerSuperUsers: defineOption({
    key: 'ranger.plugin.hdfs.super.users',
    type: types.listSetting(),
    default: '',
    help: 'Users to whom the policies allow every access. They do not become superusers of HDFS.',
  }),
  rangerSuperGroups: defineOption({
    key: 'ranger.plugin.hdfs.super.groups',
    type: types.listSetting(),
    default: '',
    help: 'Groups to which the policies allow every access. Their members do not become superusers of HDFS.',
  }),
  usesRangerGroups: defineOption({
    key: 'ranger.plugin.hdfs.use.rangerGroups',
    type: types.booleanSetting(),
    default: 'false',
    help: 'Whether policy evaluation includes the groups that a user has in Ranger.',
  }),
  usesOnlyRangerGroups: defineOption({
    key: 'ranger.plugin.hdfs.use.only.rangerGroups',
    type: types.booleanSetting(),
    default: 'false',
    help: 'With use.rangerGroups, whether policy evaluation uses only the groups that a user has in Ranger.',
  }),
  convertsNames: defineOption({
    key: 'ranger.plugin.hdfs.supports.name.transformation',
    type: types.booleanSetting(),
    default: 'false',
    help: 'Whether user and group names are converted by the rules of Ranger Admin before policies are evaluated.',
  }),
  dropsPolicies: defineOption({
    key: 'rfs.ranger.drop-policies',
    type: types.booleanSetting(),
    default: 'false',
    help: 'Whether a leader without a policy source removes the stored policies. Otherwise they stay in effect.',
  }),
  rangerAuditFile: defineOptionalOption({
    key: 'rfs.ranger.audit.file',
    type: types.stringSetting(),
    help:
      "Audit log for policy decisions, in Ranger's format. Each namenode needs its own file. It is rotated like " +
      'rfs.audit.file.',
    scoped: true,
  }),
};

const { rangerAuthorizer, rangerService, rangerUrls, policyFile, dropsPolicies, rangerAuditFile } = rangerOptions;

/** Whether Ranger's plugin would write audit records. Without xasecure.audit.is.enabled, one destination is enough. */
function isAuditRequested(config: Config): boolean {
  const isOn = (key: string): boolean => /^(true|enabled?)$/i.test(config.raw(key) ?? '');
  if (config.raw('xasecure.audit.is.enabled')) return isOn('xasecure.audit.is.enabled');
  return config
    .explicitKeys()
    .some((key) => /^xasecure\.audit\.(destination\.\w+|\w+\.is\.enabled)$/.test(key) && isOn(key));
}

export const rangerConfigRules: readonly ConfigRule[] = [
  ...[rangerAuthorizer, policyFile].map((source) => ({
    options: [source],
    check(config: Config) {
      const problems = config.get<unknown>(source) ? unsupportedSettings(config, rangerOptions) : [];
      if (problems.length === 0) return undefined;
      return `these settings of Ranger's plugin are not supported:\n${new ConfigError(problems).message}`;
    },
  })),
  {
    options: [rangerAuthorizer, rangerService, rangerUrls],
    check: (config) =>
      config.get(rangerAuthorizer) && !(config.get(rangerService) && config.get(rangerUrls))
        ? 'Ranger needs the name of the service and its address; put ranger-hdfs-security.xml beside hdfs-site.xml'
        : undefined,
  },
  {
    options: [rangerAuthorizer, policyFile, dropsPolicies],
    check: (config) =>
      [config.get(rangerAuthorizer), config.get(policyFile), config.get(dropsPolicies)].filter(Boolean).length > 1
        ? 'set at most one of these'
        : undefined,
  },
  {
    options: [rangerAuthorizer, policyFile, userAndGroupOptions.permissionsEnabled],
    check: (config) =>
      (config.get(rangerAuthorizer) || config.get(policyFile)) && !config.get(userAndGroupOptions.permissionsEnabled)
        ? 'policies have no effect while permission checking is disabled'
        : undefined,
  },
  {
    options: [rangerAuthorizer, rangerAuditFile],
    check: (config) =>
      config.get(rangerAuthorizer) && isAuditRequested(config) && !config.get(rangerAuditFile)
        ? "xasecure.audit.is.enabled or a destination enables auditing, but rfs writes Ranger's audit records only to a file; configure one, and " +
          'forward it with a log shipper'
        : undefined,
  },
];
