import { type Config, isSecure, type Option, userAndGroupOptions } from '@rfs/base/config';
import { type Failure, isFailure } from '@rfs/base/failure';
import { failure, superuserRefusal } from '../exceptions/index.js';
import type { Identity } from '../service/index.js';
import { UserGroupAccessList } from './access-list.js';
import type { GroupMapping } from './groups.js';
import { isSuperuser, type SuperuserRule } from './superusers.js';

/** The caller of a service. */
export interface ServiceCaller extends Identity {
  /** True when the caller has disconnected. */
  isGone?(): boolean;
}

/** Authorizes restricted calls. */
export interface ServicePolicy {
  /** Looks up the user's groups if necessary. If `done` gets no refusal, the caller is accepted. */
  authorize(caller: ServiceCaller, done: (refusal: Failure | undefined) => void): void;
}

/**
 * Accepts superusers and the users on a list. A user who is accepted by name never waits for their groups. Otherwise
 * datanodes would count as dead while the operating system does not return groups.
 */
class RuleGate implements ServicePolicy {
  private readonly groups: GroupMapping;
  private readonly rule: SuperuserRule;
  private readonly others: UserGroupAccessList | undefined;
  private readonly refusal: (user: string) => Failure;

  constructor(
    groups: GroupMapping,
    rule: SuperuserRule,
    others: UserGroupAccessList | undefined,
    refusal: (user: string) => Failure,
  ) {
    this.groups = groups;
    this.rule = rule;
    this.others = others;
    this.refusal = refusal;
  }

  authorize(caller: ServiceCaller, done: (refusal: Failure | undefined) => void): void {
    const { user } = caller;
    const decide = (groups: readonly string[] | Failure): void => {
      if (isFailure(groups)) done(groups);
      else done(this.admits(user, groups) ? undefined : this.refusal(user));
    };
    if (user === this.rule.owner || this.others?.names(user) === true) done(undefined);
    else this.groups.resolve(user, decide, caller);
  }

  private admits(user: string, groups: readonly string[]): boolean {
    return isSuperuser(this.rule, user, groups) || this.others?.hasGroupOf(groups) === true;
  }
}

/** For calls that only operators may make (FSPermissionChecker.checkSuperuserPrivilege). */
export function superuserPolicy(groups: GroupMapping, rule: SuperuserRule): ServicePolicy {
  return new RuleGate(groups, rule, undefined, superuserRefusal);
}

/**
 * For the calls that datanodes make to namenodes and to each other. HDFS without service authorization accepts them
 * from every client, so anyone can have replicas deleted or truncated there.
 * @param key the key of the setting that lists other users, for the refusal
 */
export function datanodeOnlyPolicy(
  groups: GroupMapping,
  rule: SuperuserRule,
  others: UserGroupAccessList,
  key: string,
): ServicePolicy {
  return new RuleGate(groups, rule, others, (user) =>
    failure(
      'AuthorizationException',
      `User ${user} may not run a datanode of this cluster: they are not the user that runs this node, not in the ` +
        `group ${rule.supergroup}, and not listed in ${key}`,
    ),
  );
}

/**
 * The list for {@link datanodeOnlyPolicy}. In a secure cluster, `ServiceAcls` admits only datanodes, whatever their user
 * is. In an insecure cluster without permissions, anyone may delete every file anyway.
 */
export function datanodeAccessList(config: Config, list: Option<string>): UserGroupAccessList {
  return new UserGroupAccessList(
    isSecure(config) || !config.get(userAndGroupOptions.permissionsEnabled) ? '*' : config.get(list),
  );
}
