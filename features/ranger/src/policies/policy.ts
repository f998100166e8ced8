import {
  ACCESS_BITS,
  type Condition,
  type Item,
  type Policy,
  type Principals,
  type Resource,
} from '@rfs/namenode/policy-engine';
import { type Cluster, conditionsOf } from './conditions.js';
import type { Findings } from './findings.js';
import type { JsonObject } from './json.js';
import { scheduleConditions } from './schedules.js';

const { read, write, execute } = ACCESS_BITS;
/** The access types, and the markers that stand for categories of them (ServiceDefUtil.getMarkerAccessTypes). */
const BITS = new Map<string, number>(
  Object.entries({ ...ACCESS_BITS, _ALL: read | write | execute, _READ: read | execute, _UPDATE: write }),
);
const ACCESS_POLICY = 0;
/** A simple policy takes 0.02 ms, and one with a time zone 1 ms. */
const POLICIES_PER_SLICE = 64;
/** An absolute path, or a wildcard, a macro or a script that can stand for its beginning. */
const MATCHES_PATHS = /^[/*?{$]/;
const SCRIPT = /\$\{\{.*\}\}/s;

/** What is needed to read the policies of one service. */
export interface Service {
  readonly serviceDef: JsonObject;
  readonly cluster: Cluster;
  readonly resourceName: 'path' | 'tag';
  readonly findings: Findings;
  /** Lets other work run. */
  readonly pause: () => Promise<void>;
}

/** The enabled access policies in the field `policies` (RangerPolicy). */
export async function policiesIn(holder: JsonObject, service: Service, zone?: string): Promise<Policy[]> {
  const policies: Policy[] = [];
  for (const [at, json] of holder.objects('policies').entries()) {
    if (at % POLICIES_PER_SLICE === 0) await service.pause();
    if (!json.flag('isEnabled', true) || json.number('policyType', ACCESS_POLICY) !== ACCESS_POLICY) continue;
    policies.push(policyOf(json, json.number('id', at + 1), service, zone ?? json.text('zoneName')));
  }
  return policies;
}

function policyOf(json: JsonObject, id: number, service: Service, zone: string): Policy {
  const { serviceDef, cluster, resourceName } = service;
  const given = [json.object('resources'), ...json.objects('additionalResources')].map((each) => {
    const resource = resourceOf(each.object(resourceName));
    if (resource.values.length === 0) throw each.error(`names no ${resourceName}`);
    if (resourceName === 'path') checkPaths(each, resource.values, service.findings);
    return resource;
  });
  const hasScript = given.some(({ values }) => values.some((value) => SCRIPT.test(value)));
  const scripted: Condition[] = hasScript ? [{ kind: 'undecidable', what: `a script in a ${resourceName}` }] : [];
  const items = (name: string): Item[] => json.objects(name).map((item) => itemOf(item, service));
  return {
    id,
    version: json.number('version', 1),
    name: json.text('name'),
    priority: json.number('policyPriority', 0),
    isAudited: json.flag('isAuditEnabled', true),
    zone,
    resources: given.map(withoutScripts),
    conditions: [
      ...scripted,
      ...scheduleConditions(json.objects('validitySchedules')),
      ...conditionsOf(json, serviceDef, cluster),
    ],
    allow: items('policyItems'),
    allowExceptions: items('allowExceptions'),
    deny: items('denyPolicyItems'),
    denyExceptions: items('denyExceptions'),
    deniesAllElse: json.flag('isDenyAllElse'),
  };
}

/** Reports values that no path can match, such as `hdfs://lake/sales`. */
export function checkPaths(holder: JsonObject, values: readonly string[], findings: Findings): void {
  for (const value of values.filter((each) => !MATCHES_PATHS.test(each)))
    findings.ignored(
      holder,
      `has the path "${value}", which matches nothing: a path must begin with "/" and must not be a URI`,
    );
}

/** Widens a resource to all that it could match, whatever its scripts would return. */
function withoutScripts(resource: Resource): Resource {
  const values = resource.isExcludes
    ? resource.values.filter((value) => !SCRIPT.test(value))
    : resource.values.map((value) => value.replace(SCRIPT, '*'));
  return { ...resource, values };
}

function itemOf(json: JsonObject, { serviceDef, cluster, resourceName, findings }: Service): Item {
  const types = json.objects('accesses').flatMap((each) => (each.flag('isAllowed', true) ? [each.text('type')] : []));
  const accessTypes = serviceDef.objects('accessTypes');
  // A tag policy also has the types of other services.
  const isUnknown = (type: string): boolean =>
    accessOf([type]) === 0 &&
    (resourceName === 'path' || !type.includes(':') || type.startsWith('hdfs:')) &&
    !accessTypes.some((declared) => declared.text('name') === type);
  for (const type of types.filter(isUnknown))
    findings.ignored(json, `has the access type "${type}" instead of read, write, execute or _ALL`);
  const implied = accessTypes.flatMap((declared) =>
    types.includes(declared.text('name')) ? declared.texts('impliedGrants') : [],
  );
  return {
    ...principalsOf(json),
    access: accessOf([...types, ...implied]),
    conditions: conditionsOf(json, serviceDef, cluster),
  };
}

/** The bits of access types. A tag policy writes them as `hdfs:read`, beside those of other services. */
export function accessOf(types: readonly string[]): number {
  return types.reduce((bits, type) => {
    const name = type.replace(/^hdfs:/, '');
    return bits | (BITS.get(name) ?? BITS.get(name.toLowerCase()) ?? 0);
  }, 0);
}

export function principalsOf(json: JsonObject): Principals {
  return { users: json.texts('users'), groups: json.texts('groups'), roles: json.texts('roles') };
}

export function resourceOf(json: JsonObject): Resource {
  const values = json.texts('values').filter((value) => value !== '');
  return { values, isRecursive: json.flag('isRecursive'), isExcludes: json.flag('isExcludes') };
}
