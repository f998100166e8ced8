import { option, optional } from '../../option.js';
import { boolean, choice, list, machines, protections, text } from '../../types.js';

/** Settings of Kerberos and of SASL in Hadoop RPC. Clients and daemons read them. */
export const kerberosOptions = {
  authToLocal: optional({
    key: 'hadoop.security.auth_to_local',
    type: text(),
    help: 'Rules that map a Kerberos principal to a user name. By default: the first component, for the default realm only.',
  }),
  authToLocalMechanism: option({
    key: 'hadoop.security.auth_to_local.mechanism',
    type: choice('hadoop', 'MIT'),
    default: 'hadoop',
    help: 'With hadoop, a principal is refused unless a rule gives it a name without @ and /. With MIT it keeps its name.',
  }),
  namenodePrincipal: optional({
    key: 'dfs.namenode.kerberos.principal',
    type: text(),
    help: 'The principal of the namenodes, such as nn/_HOST@REALM. _HOST stands for the host of each one.',
    scoped: true,
  }),
  namenodePrincipalPattern: optional({
    key: 'dfs.namenode.kerberos.principal.pattern',
    type: text(),
    help: 'A client accepts every namenode whose principal matches this glob pattern, and not only the configured principal.',
  }),
  namenodeKeytab: optional({
    key: 'dfs.namenode.keytab.file',
    type: text(),
    help: 'The keytab of the namenode. New keys are used without a restart.',
    scoped: true,
  }),
  datanodePrincipal: optional({
    key: 'dfs.datanode.kerberos.principal',
    type: text(),
    help: 'The principal of the datanodes, such as dn/_HOST@REALM. _HOST stands for the host of each one.',
    scoped: true,
  }),
  datanodePrincipalPattern: optional({
    key: 'dfs.datanode.kerberos.principal.pattern',
    type: text(),
    help: 'A client accepts every datanode whose principal matches this glob pattern, and not only the configured principal.',
  }),
  journalnodePrincipal: optional({
    key: 'dfs.journalnode.kerberos.principal',
    type: text(),
    help: "The principal of Apache's journal nodes, from which the last edits are read during migration.",
    scoped: true,
  }),
  journalnodePrincipalPattern: optional({
    key: 'dfs.journalnode.kerberos.principal.pattern',
    type: text(),
    help: 'Every journal node of Apache whose principal matches this glob pattern is accepted.',
  }),
  datanodeKeytab: optional({
    key: 'dfs.datanode.keytab.file',
    type: text(),
    help: 'The keytab of the datanode. New keys are used without a restart.',
    scoped: true,
  }),
  rpcProtection: option({
    key: 'hadoop.rpc.protection',
    type: protections(),
    default: 'authentication',
    help: 'Protection level of RPC connections: authentication only (authentication), signatures (integrity) or encryption (privacy).',
  }),
  unwrappedRequests: option({
    key: 'rfs.rpc.unwrapped-requests.allowed',
    type: boolean(),
    default: 'false',
    help:
      'Accepts requests without the negotiated signature or encryption, as Hadoop does. The Go client needs this. ' +
      'An attacker who can modify packets can then inject calls into any connection.',
  }),
  fallbackToSimple: option({
    key: 'ipc.client.fallback-to-simple-auth-allowed',
    type: boolean(),
    default: 'false',
    help: 'Whether a secure client falls back to simple authentication with an insecure server.',
  }),
  tokenFiles: optional({
    key: 'hadoop.token.files',
    type: list(),
    variable: 'HADOOP_TOKEN_FILE_LOCATION',
    help: 'Files with the delegation tokens with which a client authenticates.',
  }),
};

/** Who may use which RPC protocol. These settings are usually in hadoop-policy.xml. */
export const serviceAclOptions = {
  authorization: option({
    key: 'hadoop.security.authorization',
    type: boolean(),
    default: 'false',
    help: 'Whether service-level authorization (security.<service>.*) is enabled.',
  }),
  serviceUsers: optional({
    key: 'security.<service>.acl',
    type: text(),
    help:
      'Users and groups that can use a protocol such as client.protocol: comma-separated users, a space, then ' +
      'groups. By default the list in service.authorization.default, or else everyone.',
  }),
  serviceBlockedUsers: optional({
    key: 'security.<service>.acl.blocked',
    type: text(),
    help: 'Users and groups that are blocked from a protocol, even if its ACL allows them.',
  }),
  serviceHosts: optional({
    key: 'security.<service>.hosts',
    type: machines(),
    help: 'The hosts from which a protocol may be used. By default all.',
  }),
  serviceBlockedHosts: optional({
    key: 'security.<service>.hosts.blocked',
    type: machines(),
    help: 'The hosts from which a protocol may not be used.',
  }),
};
