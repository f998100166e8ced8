import { assert } from '@rfs/base/assert';
import { type Config, ConfigError, isSecure, serviceAclOptions as options } from '@rfs/base/config';
import { type Failure, isFailure } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import { splitCommaList } from '@rfs/base/text';
import { failure } from '../exceptions/index.js';
import { isDatanodePrincipal } from '../kerberos/index.js';
import type { Identity } from '../service/index.js';
import { UserGroupAccessList } from './access-list.js';
import type { GroupMapping } from './groups.js';
import { resolveAllowedMachines, resolveBlockedMachines, tryReloadConfig } from './impersonation.js';
import type { MachineList } from './machine-list.js';
import type { ServiceCaller, ServicePolicy } from './service-policy.js';

/** Every protocol of a client port, with NAME of its settings security.NAME.acl (HDFSPolicyProvider). */
const SERVICES: Readonly<Record<string, string>> = {
  'org.apache.hadoop.hdfs.protocol.ClientProtocol': 'client.protocol',
  'org.apache.hadoop.hdfs.protocol.ClientDatanodeProtocol': 'client.datanode.protocol',
  'org.apache.hadoop.hdfs.protocol.ReconfigurationProtocol': 'reconfiguration.protocol',
  'org.apache.hadoop.hdfs.server.protocol.DatanodeProtocol': 'datanode.protocol',
  'org.apache.hadoop.hdfs.server.protocol.InterDatanodeProtocol': 'inter.datanode.protocol',
  'org.apache.hadoop.hdfs.server.protocol.NamenodeProtocol': 'namenode.protocol',
  'org.apache.hadoop.ha.HAServiceProtocol': 'ha.service.protocol',
  'org.apache.hadoop.ipc.GenericRefreshProtocol': 'refresh.generic.protocol',
  'org.apache.hadoop.ipc.RefreshCallQueueProtocol': 'refresh.callqueue.protocol',
  'org.apache.hadoop.security.RefreshUserMappingsProtocol': 'refresh.user.mappings.protocol',
  'org.apache.hadoop.security.authorize.RefreshAuthorizationPolicyProtocol': 'refresh.policy.protocol',
  'org.apache.hadoop.tools.GetUserMappingsProtocol': 'get.user.mappings.protocol',
  'rfs.GroupProtocol': 'ha.service.protocol',
};
const ONLY_FOR_DATANODES: readonly string[] = ['datanode.protocol', 'inter.datanode.protocol'];
/** The NAME whose settings apply to protocols without their own. */
const DEFAULT = 'service.authorization.default';

interface ServiceAcl {
  /** True if the protocol has a list of its own that names users or groups. */
  readonly namesUsers: boolean;
  readonly users: UserGroupAccessList;
  readonly blockedUsers: UserGroupAccessList;
  readonly hosts: MachineList;
  readonly blockedHosts: MachineList;
}

/** By NAME; undefined while hadoop.security.authorization is off. */
type AclTable = ReadonlyMap<string, ServiceAcl> | undefined;

/**
 * Who may use which RPC protocol (ServiceAuthorizationManager, hadoop-policy.xml). In a secure cluster only datanodes
 * may use their protocols, whatever the lists say.
 */
export class ServiceAcls {
  /** Changes with the lists. A decision may be remembered until then. */
  version = 0;
  private readonly config: Config;
  private readonly groups: Pick<GroupMapping, 'resolve'>;
  private readonly log: Logger;
  private table: AclTable;

  private constructor(config: Config, groups: Pick<GroupMapping, 'resolve'>, log: Logger, table: AclTable) {
    this.config = config;
    this.groups = groups;
    this.log = log;
    this.table = table;
  }

  static async open(config: Config, groups: Pick<GroupMapping, 'resolve'>, log: Logger): Promise<ServiceAcls> {
    return new ServiceAcls(
      config,
      groups,
      log,
      config.get(options.authorization) ? await tableOf(config, log) : undefined,
    );
  }

  /** Reads the lists again (refreshServiceAcl). They also apply to connections that are open. */
  async refresh(reread: () => Config): Promise<Failure | undefined> {
    if (this.table === undefined) return failure('AuthorizationException', 'Service Level Authorization not enabled!');
    const config = tryReloadConfig(reread);
    if (isFailure(config)) return config;
    try {
      this.table = await tableOf(config, this.log);
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      return failure('IllegalArgumentException', `${error.message}. The previous lists stay in effect`);
    }
    this.version++;
    return undefined;
  }

  /** Asserts that the protocol has a service ACL. A daemon does not start with a protocol that has none. */
  assertKnown(protocol: string): void {
    assert(Object.hasOwn(SERVICES, protocol), `the protocol ${protocol} has no service ACL`);
  }

  /** Calls `done` once, now or later, with an AuthorizationException if the caller may not use the protocol. */
  check(caller: ServiceCaller, protocol: string, done: (refusal: Failure | undefined) => void): void {
    const refuse = (who: string, why: string): void =>
      done(failure('AuthorizationException', `${who} is not authorized for protocol interface ${protocol}${why}`));
    const { user, realUser, principal, authMethod, clientAddress } = caller;
    const who = `User ${realUser === undefined ? `${principal ?? user} (auth:${authMethod})` : `${user} (auth:PROXY)`}`;
    const name = Object.hasOwn(SERVICES, protocol) ? SERVICES[protocol] : undefined;
    const acl = this.table?.get(name ?? '');
    if (name === undefined) done(failure('AuthorizationException', `Protocol interface ${protocol} is not known.`));
    else if (ONLY_FOR_DATANODES.includes(name) && isSecure(this.config) && !this.isDatanode(caller)) {
      refuse(
        who,
        ': this service is only accessible by dfs.datanode.kerberos.principal, or with a certificate of the cluster',
      );
    } else if (acl === undefined) done(undefined);
    else if (!acl.hosts.includes(clientAddress) || acl.blockedHosts.includes(clientAddress)) {
      refuse(`Host ${clientAddress}`, '');
    } else {
      this.withGroups(caller, acl, (groups) => {
        if (isFailure(groups)) return done(groups);
        const isIn = (list: UserGroupAccessList): boolean => list.names(user, realUser) || list.hasGroupOf(groups);
        if (isIn(acl.users) && !isIn(acl.blockedUsers)) done(undefined);
        else refuse(who, ': denied by configured ACL');
      });
    }
  }

  /**
   * The policy for calls that refresh or reconfigure: superusers, and the users whom the protocol's own ACL names. An
   * asterisk grants nothing, because Hadoop's sample hadoop-policy.xml has one for every protocol.
   */
  namedOr(superusers: ServicePolicy, protocol: string): ServicePolicy {
    this.assertKnown(protocol);
    return {
      authorize: (caller, done) => {
        if (this.table?.get(SERVICES[protocol] ?? '')?.namesUsers !== true) superusers.authorize(caller, done);
        else
          this.check(caller, protocol, (refusal) => (refusal ? superusers.authorize(caller, done) : done(undefined)));
      },
    };
  }

  private isDatanode({ authMethod, principal, realUser }: Identity): boolean {
    if (authMethod === 'CERTIFICATE') return true;
    return realUser === undefined && principal !== undefined && isDatanodePrincipal(this.config, principal);
  }

  /**
   * Looks up groups only if an ACL depends on them, so that datanodes are not declared dead while group lookups fail.
   */
  private withGroups(
    caller: ServiceCaller,
    acl: ServiceAcl,
    done: (groups: readonly string[] | Failure) => void,
  ): void {
    const { user, realUser, groups } = caller;
    const matter = acl.blockedUsers.hasGroups || (acl.users.hasGroups && !acl.users.names(user, realUser));
    if (groups === undefined && matter) this.groups.resolve(user, done, caller);
    else done(groups ?? []);
  }
}

/** Throws ConfigError. */
async function tableOf(config: Config, log: Logger): Promise<AclTable> {
  const given = new Set(config.explicitKeys());
  // An empty value is an empty list, which differs from an unset list.
  const keyOf = ({ key }: { readonly key: string }, name: string): string | undefined =>
    [name, DEFAULT].map((each) => key.replace('<service>', each)).find((each) => given.has(each));
  const setting = (option: { readonly key: string }, name: string, otherwise: string): string => {
    const found = keyOf(option, name);
    return found === undefined ? otherwise : (config.raw(found) ?? '');
  };
  const entries = [...new Set(Object.values(SERVICES))].map(async (name): Promise<[string, ServiceAcl]> => {
    const users = new UserGroupAccessList(setting(options.serviceUsers, name, '*'));
    const acl = {
      users,
      namesUsers: given.has(options.serviceUsers.key.replace('<service>', name)) && !users.allowsEveryone,
      blockedUsers: new UserGroupAccessList(setting(options.serviceBlockedUsers, name, '')),
      hosts: await resolveAllowedMachines(splitCommaList(setting(options.serviceHosts, name, '*')), log),
      blockedHosts: await resolveBlockedMachines(
        splitCommaList(setting(options.serviceBlockedHosts, name, '')),
        keyOf(options.serviceBlockedHosts, name) ?? '',
      ),
    };
    return [name, acl];
  });
  return new Map(await Promise.all(entries));
}
