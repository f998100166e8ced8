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
import { checkAddresses, checkPaths, checkRestriction, checkTags } from './mistakes.js';
import { scheduleConditions } from './schedules.js';

const { read, write, execute } = ACCESS_BITS;
/** The access types, and the markers that stand for categories of them (ServiceDefUtil.getMarkerAccessTypes). */
const BITS = new Map<string, number>(
  Object.entries({ ...ACCESS_BITS, _ALL: read | write | execute, _READ: read | execute, _UPDATE: write }),
);
const ACCESS_POLICY = 0;
/** A simple policy takes 0.02 ms, and one with a time zone 1 ms. */
const POLICIES_PER_SLICE = 64;
const SCRIPT = /\$\{\{.*\}\}/s;
const USER_MACRO = /\{USER\}/;
const EVERYBODY: Principals = { users: [], groups: ['public'], roles: [] };
const UNKNOWN_NAME: Condition = { kind: 'undecidable', what: 'an unsupported name conversion' };

/** What is needed to read the policies of one service. */
export interface Service {
  readonly serviceDef: JsonObject;
  readonly cluster: Cluster;
  readonly resourceName: 'path' | 'tag';
  /** False if rfs cannot convert names as Ranger does. Then it is undecidable whether a name is that of the caller. */
  readonly knowsNames: boolean;
  readonly findings: Findings;
  /** Lets other work run. */
  readonly pause: () => Promise<void>;
}

/** The enabled access policies in the field `policies` (RangerPolicy). */
export async function policiesIn(holder: JsonObject, service: Service, zone?: string): Promise<Policy[]> {
  const policies: Policy[] = [];
  for (const [at, json] of holder.objects('policies').entries()) {
    if (at % POLICIES_PER_SLICE === 0) await service.pause();
    if (!json.flag('isEnabled', true)) continue;
    if (json.number('policyType', ACCESS_POLICY) === ACCESS_POLICY)
      policies.push(policyOf(json, json.number('id', at + 1), service, zone ?? json.text('zoneName')));
    // A tag service also has the masking policies of other services.
    else if (service.resourceName === 'path') service.findings.ignored(json, 'has a policyType other than 0 (access)');
  }
  return policies;
}

function policyOf(json: JsonObject, id: number, service: Service, zone: string): Policy {
  const { resourceName, knowsNames, findings } = service;
  const given = [json.object('resources'), ...json.objects('additionalResources')].map((each) => {
    const resource = resourceOf(each.object(resourceName));
    if (resource.values.length === 0) throw each.error(`names no ${resourceName}`);
    (resourceName === 'path' ? checkPaths : checkTags)(each, resource, findings);
    return resource;
  });
  const has = (part: RegExp): boolean => given.some(({ values }) => values.some((value) => part.test(value)));
  const scripted: Condition[] = has(SCRIPT) ? [{ kind: 'undecidable', what: `a script in a ${resourceName}` }] : [];
  const hasUnknownUser = !knowsNames && has(USER_MACRO);
  const resources = given.map((resource) => widened(resource, SCRIPT));
  const items = (name: string): Item[] => json.objects(name).map((item) => itemOf(item, service));
  for (const item of [...json.objects('denyPolicyItems'), ...json.objects('allowExceptions')])
    checkRestriction(item, principalsOf(item), findings);
  return {
    id,
    version: json.number('version', 1),
    name: json.text('name'),
    priority: json.number('policyPriority', 0),
    isAudited: json.flag('isAuditEnabled', true),
    zone,
    resources: hasUnknownUser ? resources.map((resource) => widened(resource, USER_MACRO)) : resources,
    conditions: [
      ...scripted,
      ...(hasUnknownUser ? [UNKNOWN_NAME] : []),
      ...scheduleConditions(json.objects('validitySchedules')),
      ...checkedConditions(json, service),
    ],
    allow: items('policyItems'),
    allowExceptions: items('allowExceptions'),
    deny: items('denyPolicyItems'),
    denyExceptions: items('denyExceptions'),
    deniesAllElse: json.flag('isDenyAllElse'),
  };
}

function checkedConditions(holder: JsonObject, { serviceDef, cluster, findings }: Service): Condition[] {
  const conditions = conditionsOf(holder, serviceDef, cluster);
  checkAddresses(holder, conditions, findings);
  return conditions;
}

/** Widens a resource to all that it could match, whatever text its `unknown` parts stand for. */
function widened(resource: Resource, unknown: RegExp): Resource {
  const values = resource.isExcludes
    ? resource.values.filter((value) => !unknown.test(value))
    : resource.values.map((value) => value.split(unknown).join('*'));
  return { ...resource, values };
}

function itemOf(json: JsonObject, service: Service): Item {
  const { serviceDef, resourceName, knowsNames, findings } = service;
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
  const item = {
    ...principalsOf(json),
    access: accessOf([...types, ...implied]),
    conditions: checkedConditions(json, service),
  };
  if (knowsNames || item.groups.includes('public') || item.users.includes('{USER}')) return item;
  return { ...item, ...EVERYBODY, conditions: [...item.conditions, UNKNOWN_NAME] };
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
