import { type Failure, isFailure } from '@rfs/base/failure';
import type { Identity } from '@rfs/protocol/service';
import {
  type GroupMapping,
  isSuperuser,
  type LookupRequester,
  type ServicePolicy,
  type SuperuserRule,
  superuserPolicy,
} from '@rfs/protocol/users';
import { Caller } from '../namespace/index.js';
import type { AccessPolicyGate } from './policy-gate.js';

/** Callers by user name. Each is created once, and kept while its groups do not change. */
export class CallerResolver {
  private readonly known = new Map<string, Caller>();
  readonly groups: GroupMapping;
  private readonly rule: SuperuserRule;
  /** Authorizes administrative calls. */
  readonly superusers: ServicePolicy;
  /** Without a gate, access policies know neither the address nor the time of a read. */
  readonly gate: AccessPolicyGate | undefined;

  constructor(groups: GroupMapping, rule: SuperuserRule, gate?: AccessPolicyGate) {
    this.gate = gate;
    this.groups = groups;
    this.rule = rule;
    this.superusers = superuserPolicy(groups, rule);
  }

  /** The user who runs this namenode, and is always a superuser. */
  get owner(): string {
    return this.rule.owner;
  }

  /** The caller, if the user's groups are already known. This is so for almost every call. */
  cached(user: string, nowMs?: number): Caller | undefined {
    const groups = this.groups.cached(user, nowMs);
    if (groups === undefined) return undefined;
    const known = this.known.get(user);
    if (known !== undefined && known.groups === groups) return known;
    const caller = this.make(user, groups);
    if (this.known.size >= MAX_KNOWN) this.known.clear();
    this.known.set(user, caller);
    return caller;
  }

  /** Looks up the user's groups. `done` may be called at once. */
  resolve(user: string, done: (caller: Caller | Failure) => void, requester?: LookupRequester): void {
    const found = (groups: readonly string[] | Failure): void => {
      if (!isFailure(groups)) done(this.cached(user) ?? this.make(user, groups));
      // The superuser needs no groups, and must be able to work while they are unknown.
      else done(user === this.rule.owner ? this.make(user, []) : groups);
    };
    this.groups.resolve(user, found, requester);
  }

  /**
   * The caller of a read that does not pass the dispatcher. If the identity has the groups of its OIDC login, they are not
   * looked up again.
   * @param operation the name under which Ranger's audit log records its denials
   */
  resolveIdentity(
    identity: Pick<Identity, 'user' | 'groups' | 'clientAddress'>,
    operation: string,
    done: (caller: Caller | Failure) => void,
  ): void {
    const { user, groups, clientAddress } = identity;
    const admit = (caller: Caller | Failure): void =>
      done(
        !isFailure(caller) && this.gate?.appliesTo(caller)
          ? this.gate.admitRead(caller, clientAddress, operation)
          : caller,
      );
    if (groups === undefined) this.resolve(user, admit, identity);
    else admit(this.make(user, groups));
  }

  /** The caller with these groups, wherever they come from. */
  make(user: string, groups: readonly string[]): Caller {
    const { rule } = this;
    const byRight = isSuperuser(rule, user, groups);
    return new Caller(user, groups, byRight || !rule.permissionsEnabled, byRight);
  }

  /** Forgets all groups that were looked up (RefreshUserMappingsProtocol). */
  refresh(): void {
    this.groups.refresh();
    this.known.clear();
  }
}

const MAX_KNOWN = 100_000;
