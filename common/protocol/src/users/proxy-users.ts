import { type Failure, isFailure } from '@rfs/base/failure';
import { failure } from '../exceptions/index.js';
import type { LookupRequester } from './group-lookup.js';
import type { GroupMapping } from './groups.js';
import type { MachineList } from './machine-list.js';

/** The settings hadoop.proxyuser.NAME.* of one user. Without `machines` they may not act for others from anywhere. */
export interface ProxyUserRule {
  readonly users: readonly string[];
  readonly groups: readonly string[];
  readonly machines: MachineList | undefined;
}

/**
 * Decides whether `realUser`, who calls from `address`, may act for `user`. `done` is called once, now or later, with a
 * refusal if they may not.
 */
export type ProxyUserAuthorizer = (
  user: string,
  realUser: string,
  address: string,
  done: (denied: Failure | undefined) => void,
  requester?: LookupRequester,
) => void;

const ANY = '*';

/** Which users may act for which others, and from where (ProxyUsers, DefaultImpersonationProvider). */
export class ProxyUsers {
  private rules: ReadonlyMap<string, ProxyUserRule>;
  private readonly groupsOf: GroupMapping['resolve'];

  /**
   * @param rules the rules by the name of the user who acts for others
   * @param groupsOf called only when the rule allows groups and does not allow the user by name
   */
  constructor(rules: ReadonlyMap<string, ProxyUserRule>, groupsOf: GroupMapping['resolve']) {
    this.rules = rules;
    this.groupsOf = groupsOf;
  }

  /** Replaces the rules for all later calls (RefreshUserMappingsProtocol). */
  replace(rules: ReadonlyMap<string, ProxyUserRule>): void {
    this.rules = rules;
  }

  readonly authorize: ProxyUserAuthorizer = (user, realUser, address, done, requester = { user, realUser }) => {
    const rule = this.rules.get(realUser);
    const refuse = (): void =>
      done(failure('AuthorizationException', `User: ${realUser} is not allowed to impersonate ${user}`));
    if (rule === undefined) {
      refuse();
      return;
    }
    const { users, groups, machines } = rule;
    const finish = (): void => {
      if (machines?.includes(address) === true) {
        done(undefined);
        return;
      }
      const text = `Unauthorized connection for super-user: ${realUser} from IP /${address}`;
      done(failure('AuthorizationException', text));
    };
    if (isAny(users) || isAny(groups) || users.includes(user)) finish();
    else if (groups.length === 0) refuse();
    else {
      this.groupsOf(
        user,
        (own) => {
          if (isFailure(own)) done(own);
          else if (own.some((group) => groups.includes(group))) finish();
          else refuse();
        },
        requester,
      );
    }
  };
}

function isAny(names: readonly string[]): boolean {
  return names.length === 1 && names[0] === ANY;
}
