import type { Random } from '@rfs/base/env';
import type { AccessRequest } from '@rfs/namenode/policy-engine';

const GROUPS: Readonly<Record<string, string[]>> = {
  alice: ['eng'],
  bob: ['eng', 'ops'],
  carol: ['ops'],
  dave: [],
  Bob: ['ENG'],
  'alice@X': ['x-ops'],
};
const USERS = Object.keys(GROUPS);
const NAMES = ['a', 'b', 'ab', 'alice', 'bob', 'a.txt'];
const PATTERNS = [
  ...NAMES,
  'a',
  'b',
  '*',
  'a*',
  '?',
  '*b',
  'a?',
  '{USER}',
  '{OWNER}',
  '{FILENAME}',
  '{BASE_FILENAME}.*',
];
const NAME_RULES = [
  's/@.*//',
  's/^x-(\\w+)$/$1/g',
  's/(?i)B/b/',
  's/x*-?//',
  's/dave|(c)arol/$1\\bob/',
  's/@.*/a/',
  's/.*/bob/',
  'no rule',
];
const TYPES = ['read', 'write', 'execute'];
const TAGS = ['PII', 'GOLD', 'OLD'];
const JUNE_MS = Date.UTC(2025, 5, 1);
const MONTH_MINUTES = 30 * 24 * 60;

/** For each type of condition: the class that evaluates it, and values. */
const CONDITIONS: Readonly<Record<string, readonly [string, readonly string[]]>> = {
  ip: ['RangerIpMatcher', ['10.0.0.1', '10.0.*', '10.*.*', '192.168.0.1']],
  hours: ['RangerTimeOfDayMatcher', ['9 AM - 5:30 PM', '10pm-6am', '12 a.m. - 12 p.m.']],
  any: ['RangerAnyOfExpectedTagsPresentConditionEvaluator', TAGS],
  none: ['RangerNoneOfExpectedTagsPresentConditionEvaluator', TAGS],
  all: ['RangerTagsAllPresentConditionEvaluator', TAGS],
};

/** Ranger's documents for one service, and requests to them. */
export interface RandomPolicyTestCase {
  readonly policies: object;
  readonly roles: object;
  readonly tags: object;
  readonly requests: readonly AccessRequest[];
}

/** Makes cases from so few names that many policies match each request. */
export class PolicyTestCaseGenerator {
  private readonly random: Random;
  private lastId = 0;

  constructor(random: Random) {
    this.random = random;
  }

  next(requestCount: number): RandomPolicyTestCase {
    const policyConditions = Object.entries(CONDITIONS).map(([name, [evaluator]]) => ({
      name,
      evaluator: `org.apache.ranger.plugin.conditionevaluator.${evaluator}`,
    }));
    const accessTypes = TYPES.map((type) => ({ name: `hdfs:${type}` }));
    const zones = this.some(0, 2, () => this.path(1, 2, NAMES)).map((path, at) => ({
      zoneName: `zone${at}`,
      resources: [{ path: [path] }],
      containsAssociatedTagService: this.oneIn(2),
      policies: this.some(1, 4, () => this.pathPolicy(`zone${at}`)),
    }));
    const tagPolicies = this.some(0, 4, () => ({
      ...this.policy('hdfs:', this.pick(['', '', ...zones.map(({ zoneName }) => zoneName)])),
      resources: { tag: { values: [this.pick(TAGS)] } },
    }));
    return {
      policies: {
        ...{ serviceName: 'test', policyVersion: 1, serviceDef: { policyConditions } },
        serviceConfig: this.oneIn(2) ? {} : { ...this.conversion('username'), ...this.conversion('groupname') },
        policies: this.some(1, 10, () => this.pathPolicy('')),
        securityZones: Object.fromEntries(zones.map((zone) => [zone.zoneName, zone])),
        tagPolicies: { serviceName: 'tags', serviceDef: { policyConditions, accessTypes }, policies: tagPolicies },
      },
      roles: this.roles(),
      tags: this.tags(),
      requests: this.some(requestCount, requestCount, () => this.request()),
    };
  }

  private conversion(kind: string): object {
    const mapping = 'ranger.plugins.conf.mapping';
    const rules = this.some(0, 3, () => this.pick(NAME_RULES));
    return {
      [`ranger.plugins.conf.ldap.${kind}.caseconversion`]: this.pick(['none', 'lower', 'LOWER', 'upper']),
      [`${mapping}.${kind}.handler`]: 'org.apache.ranger.ugsyncutil.transform.RegEx',
      [`${mapping}.regex.separator`]: '/',
      ...Object.fromEntries(rules.map((rule, at) => [`${mapping}.${kind}.regex${at === 0 ? '' : `.${at}`}`, rule])),
    };
  }

  private request(): AccessRequest {
    const [user, path] = [this.pick(USERS), this.path(0, 4, NAMES)];
    return {
      ...{ user, groups: GROUPS[user] ?? [], path, owner: this.pick(USERS), isFile: path !== '/' && this.oneIn(2) },
      address: this.pick(['10.0.0.1', '10.0.1.1', '10.1.0.1', '192.168.0.1']),
      timeMs: JUNE_MS + this.random.below(MONTH_MINUTES) * 60_000 + 30_000,
      access: this.pick([4, 4, 2, 2, 1, 1, 5, 7]),
    };
  }

  private pathPolicy(zoneName: string): object {
    const resource = () => ({
      path: {
        values: this.some(1, 2, () => (this.oneIn(10) ? '/' : this.path(1, 2, PATTERNS) + (this.oneIn(8) ? '/' : ''))),
        isRecursive: !this.oneIn(4),
        isExcludes: this.oneIn(12),
      },
    });
    return { ...this.policy('', zoneName), resources: resource(), additionalResources: this.rarely(resource) };
  }

  private policy(prefix: string, zoneName: string): object {
    const item = () => ({
      accesses: this.some(1, 4, () => ({ type: prefix + this.pick(TYPES), isAllowed: true })),
      users: this.some(0, 2, () => this.pick([...USERS, ...USERS, '{USER}', '{OWNER}'])),
      groups: this.some(0, 1, () => this.pick(['eng', 'ops', 'public'])),
      roles: this.rarely(() => this.pick(['inner', 'outer'])),
      conditions: this.rarely(() => this.condition()),
    });
    const id = ++this.lastId;
    return {
      ...{ id, name: `policy ${id}`, version: 1, zoneName, isEnabled: !this.oneIn(15), isAuditEnabled: true },
      policyPriority: Number(this.oneIn(5)),
      isDenyAllElse: this.oneIn(15),
      policyItems: this.some(1, 3, item),
      allowExceptions: this.rarely(item),
      denyPolicyItems: this.some(0, 1, item),
      denyExceptions: this.rarely(item),
      conditions: this.rarely(() => this.condition()),
      validitySchedules: this.rarely(() => this.schedule()),
    };
  }

  private condition(): object {
    const [type, [, values]] = this.pick(Object.entries(CONDITIONS));
    return { type, values: this.some(1, 2, () => this.pick(values)) };
  }

  private schedule(): object {
    const day = this.pick([{ dayOfMonth: '*' }, { dayOfMonth: '5-20' }, { dayOfWeek: '2-6' }, { dayOfWeek: '1,7' }]);
    const schedule = {
      minute: this.pick(['0', '15,45']),
      hour: this.pick(['9', '0-3']),
      month: '*',
      year: '*',
      ...day,
    };
    return {
      startTime: this.pick(['', '2025/06/08 10:00:00']),
      endTime: this.pick(['', '2025/06/22 18:30:00']),
      timeZone: this.pick(['GMT', 'America/New_York', 'Asia/Kolkata', 'GMT+10']),
      recurrences: this.some(0, 1, () => ({ schedule, interval: { hours: this.pick([1, 8]), minutes: 10 } })),
    };
  }

  private roles(): object {
    const named = (names: readonly string[]) => this.some(0, 1, () => ({ name: this.pick(names) }));
    const members = () => ({ users: named(USERS), groups: named(['eng', 'ops']) });
    const outer = { name: 'outer', ...members(), roles: [{ name: 'inner' }] };
    return { serviceName: 'test', roleVersion: 1, rangerRoles: [{ name: 'inner', ...members() }, outer] };
  }

  private tags(): object {
    const tags = TAGS.map((type, id) => ({ id, type, validityPeriods: this.rarely(() => this.schedule()) }));
    const serviceResources = this.some(1, 4, () => ({
      id: ++this.lastId,
      resourceElements: { path: { values: [this.path(1, 2, NAMES)], isRecursive: !this.oneIn(4) } },
    }));
    const tagIds = serviceResources.map(({ id }) => [id, this.some(1, 2, () => this.pick(tags).id)]);
    return {
      serviceName: 'test',
      tagVersion: 1,
      tags: { ...tags },
      serviceResources,
      resourceToTagIds: Object.fromEntries(tagIds),
    };
  }

  private path(minDepth: number, maxDepth: number, names: readonly string[]): string {
    return `/${this.some(minDepth, maxDepth, () => this.pick(names)).join('/')}`;
  }

  private some<T>(min: number, max: number, make: () => T): T[] {
    return Array.from({ length: min + this.random.below(max - min + 1) }, make);
  }

  private rarely<T>(make: () => T): T[] {
    return this.oneIn(5) ? [make()] : [];
  }

  private oneIn(count: number): boolean {
    return this.random.below(count) === 0;
  }

  private pick<T>(values: readonly T[]): T {
    return values[this.random.below(values.length)] as T;
  }
}
