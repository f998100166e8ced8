import type { ConfigRule } from '@rfs/base/config';
import { option, optional, policyOptions, types, userOptions } from '@rfs/base/config';

/** Access policies (docs/guides/security/ranger.md). Most keys are those of ranger-hdfs-security.xml. */
export const rangerOptions = {
  ...policyOptions,
  rangerService: optional({
    key: 'ranger.plugin.hdfs.service.name',
    type: types.text(),
    help: 'The service name of this file system in Ranger.',
  }),
  rangerUrls: optional({
    key: 'ranger.plugin.hdfs.policy.rest.url',
    type: {
      expects: 'addresses that begin with http:// or https://, separated by commas',
      parse: (value) => {
        const urls = value.split(',').map((each) => types.webAddress().parse(each.trim()));
        return urls.every((url) => url !== undefined) ? urls : undefined;
      },
    },
    help: 'The address of Ranger Admin. If several are listed, the next is tried when one fails.',
  }),
  rangerUser: optional({
    key: 'ranger.plugin.hdfs.policy.rest.client.username',
    variable: 'RFS_RANGER_USER',
    type: types.text(),
    help: 'The user for basic authentication to Ranger Admin. If unset, a namenode with Kerberos uses its ticket.',
  }),
  rangerPassword: optional({
    key: 'ranger.plugin.hdfs.policy.rest.client.password',
    variable: 'RFS_RANGER_PASSWORD',
    type: types.text(),
    help: 'The password for basic authentication to Ranger Admin.',
  }),
  rangerSslFile: optional({
    key: 'ranger.plugin.hdfs.policy.rest.ssl.config.file',
    type: types.text(),
    help:
      "A file whose xasecure.policymgr.clientssl.truststore has the CA of Ranger Admin's HTTPS. By default it is that " +
      'of ssl.client.truststore.location.',
  }),
  rangerPollMs: option({
    key: 'ranger.plugin.hdfs.policy.pollIntervalMs',
    type: types.duration('ms', 10),
    default: '30000',
    help: 'Interval at which the leader polls Ranger Admin or reads rfs.ranger.policy.file.',
  }),
  rangerFallback: optional({
    key: 'xasecure.add-hadoop-authorization',
    type: types.boolean(),
    help:
      'Whether file modes and ACLs apply when no policy decides. Otherwise access is denied. By default false with ' +
      'Ranger Admin, and true with rfs.ranger.policy.file.',
  }),
  rangerClusterName: option({
    key: 'ranger.plugin.hdfs.access.cluster.name',
    type: types.text(),
    default: '',
    help: 'The name of this cluster in the conditions of policies, and in audit records.',
  }),
  rangerClusterType: option({
    key: 'ranger.plugin.hdfs.access.cluster.type',
    type: types.text(),
    default: '',
    help: 'The type of this cluster in the conditions of policies.',
  }),
  rangerSuperUsers: option({
    key: 'ranger.plugin.hdfs.super.users',
    type: types.list(),
    default: '',
    help: 'Users to whom the policies allow every access. They do not become superusers of HDFS.',
  }),
  rangerSuperGroups: option({
    key: 'ranger.plugin.hdfs.super.groups',
    type: types.list(),
    default: '',
    help: 'Groups to which the policies allow every access. Their members do not become superusers of HDFS.',
  }),
  usesRangerGroups: option({
    key: 'ranger.plugin.hdfs.use.rangerGroups',
    type: types.boolean(),
    default: 'false',
    help: 'Whether policy evaluation includes the groups that a user has in Ranger.',
  }),
  usesOnlyRangerGroups: option({
    key: 'ranger.plugin.hdfs.use.only.rangerGroups',
    type: types.boolean(),
    default: 'false',
    help: 'Whether policy evaluation uses only the groups that a user has in Ranger.',
  }),
  dropsPolicies: option({
    key: 'rfs.ranger.drop-policies',
    type: types.boolean(),
    default: 'false',
    help: 'Whether a leader without a policy source removes the stored policies. Otherwise they stay in effect.',
  }),
  rangerAuditFile: optional({
    key: 'rfs.ranger.audit.file',
    type: types.text(),
    help:
      "Audit log for policy decisions, in Ranger's format. Each namenode needs its own file. It is rotated like " +
      'rfs.audit.file.',
    scoped: true,
  }),
};

const { rangerAuthorizer, rangerService, rangerUrls, policyFile, dropsPolicies, rangerAuditFile } = rangerOptions;

export const rangerRules: readonly ConfigRule[] = [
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
    options: [rangerAuthorizer, policyFile, userOptions.permissionsEnabled],
    check: (config) =>
      (config.get(rangerAuthorizer) || config.get(policyFile)) && !config.get(userOptions.permissionsEnabled)
        ? 'policies have no effect while permission checking is disabled'
        : undefined,
  },
  {
    options: [rangerAuthorizer, rangerAuditFile],
    check: (config) =>
      config.get(rangerAuthorizer) && config.raw('xasecure.audit.is.enabled') === 'true' && !config.get(rangerAuditFile)
        ? "xasecure.audit.is.enabled is true, but rfs writes Ranger's audit records only to a file; configure one, and " +
          'forward it with a log shipper'
        : undefined,
  },
];
