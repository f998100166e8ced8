import type { ConfigRule } from '@rfs/base/config';
import { option, optional, policyOptions, types, userOptions } from '@rfs/base/config';

/** Access policies (docs/guides/security/ranger.md). Most keys are those of ranger-hdfs-security.xml. */
export const rangerOptions = {
  ...policyOptions,
  rangerService: optional({
    key: 'ranger.plugin.hdfs.service.name',
    type: types.text(),
    help: 'The name of this filesystem in Ranger.',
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
    help: 'The address of Ranger Admin. Of several, the next is asked when one fails.',
  }),
  rangerUser: optional({
    key: 'ranger.plugin.hdfs.policy.rest.client.username',
    variable: 'RFS_RANGER_USER',
    type: types.text(),
    help: 'The user for a basic login at Ranger Admin. Without it, a namenode with Kerberos uses its ticket.',
  }),
  rangerPassword: optional({
    key: 'ranger.plugin.hdfs.policy.rest.client.password',
    variable: 'RFS_RANGER_PASSWORD',
    type: types.text(),
    help: 'The password of that user.',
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
    help: 'How often the leader asks Ranger Admin, or reads rfs.ranger.policy.file.',
  }),
  rangerFallback: optional({
    key: 'xasecure.add-hadoop-authorization',
    type: types.boolean(),
    help:
      'Whether modes and ACLs decide what no policy does. Otherwise that is denied. By default false with Ranger Admin, ' +
      'and true with rfs.ranger.policy.file.',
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
    help: 'The same for groups.',
  }),
  usesRangerGroups: option({
    key: 'ranger.plugin.hdfs.use.rangerGroups',
    type: types.boolean(),
    default: 'false',
    help: 'Whether policies also see the groups that a user has in Ranger.',
  }),
  usesOnlyRangerGroups: option({
    key: 'ranger.plugin.hdfs.use.only.rangerGroups',
    type: types.boolean(),
    default: 'false',
    help: 'Whether policies see only those groups.',
  }),
  dropsPolicies: option({
    key: 'rfs.ranger.drop-policies',
    type: types.boolean(),
    default: 'false',
    help: 'Whether a leader without a source of policies removes those in the log. Otherwise they stay in force.',
  }),
  rangerAuditFile: optional({
    key: 'rfs.ranger.audit.file',
    type: types.text(),
    help:
      "File for the decisions under policies, in Ranger's format. Each namenode needs its own. It is rolled as " +
      'rfs.audit.file is.',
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
        ? 'at most one of these is expected'
        : undefined,
  },
  {
    options: [rangerAuthorizer, policyFile, userOptions.permissionsEnabled],
    check: (config) =>
      (config.get(rangerAuthorizer) || config.get(policyFile)) && !config.get(userOptions.permissionsEnabled)
        ? 'policies have no effect while permissions are switched off'
        : undefined,
  },
  {
    options: [rangerAuthorizer, rangerAuditFile],
    check: (config) =>
      config.get(rangerAuthorizer) && config.raw('xasecure.audit.is.enabled') === 'true' && !config.get(rangerAuditFile)
        ? "xasecure.audit.is.enabled is true, but rfs writes Ranger's audit records only to a file; name one, and ship it"
        : undefined,
  },
];
