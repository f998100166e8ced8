// The fields of Ranger's documents, from its model classes in version 2.9. Ranger ignores any other field, so a misspelled
// `denyPolicyItems` would deny nothing.
import type { JsonObjectReader } from './json.js';

/** The known fields of an object. `*` stands for any key of a map, and null for a value that is not examined. */
interface Shape {
  readonly [field: string]: Shape | readonly [Shape] | null;
}

function shape(plainFields: string, nested: Shape = {}): Shape {
  return { ...Object.fromEntries(plainFields.split(' ').map((name) => [name, null])), ...nested };
}

/** RangerBaseModelObject */
const BASE = 'id guid isEnabled createdBy updatedBy createTime updateTime version';
const RESOURCE = shape('values isExcludes isRecursive');
const RESOURCES = { path: RESOURCE, tag: RESOURCE };
const CONDITION = shape('type values');
const ITEM = shape('users groups roles delegateAdmin', {
  accesses: [shape('type isAllowed')],
  conditions: [CONDITION],
});
const SCHEDULE = shape('startTime endTime timeZone', {
  recurrences: [
    { schedule: shape('minute hour dayOfMonth dayOfWeek month year'), interval: shape('days hours minutes') },
  ],
});
const POLICY = shape(
  `${BASE} service serviceType name description policyType policyPriority policyLabels resourceSignature options zoneName ` +
    'isAuditEnabled isDenyAllElse dataMaskPolicyItems rowFilterPolicyItems',
  {
    resources: RESOURCES,
    additionalResources: [RESOURCES],
    conditions: [CONDITION],
    validitySchedules: [SCHEDULE],
    policyItems: [ITEM],
    denyPolicyItems: [ITEM],
    allowExceptions: [ITEM],
    denyExceptions: [ITEM],
  },
);
const SERVICE = 'serviceName serviceId policyVersion policyUpdateTime serviceDef auditMode serviceConfig';
const ZONE = shape('zoneName policyDeltas containsAssociatedTagService', {
  resources: [shape('path')],
  policies: [POLICY],
});
const MEMBER = shape('name isAdmin');
const ROLE = shape(`${BASE} name description options createdByUser`, {
  users: [MEMBER],
  groups: [MEMBER],
  roles: [MEMBER],
});
const TAG = shape(`${BASE} type owner attributes options`, { validityPeriods: [SCHEDULE] });
const TAGGED = shape(`${BASE} serviceName ownerUser resourceSignature additionalInfo`, { resourceElements: RESOURCES });

/** ServicePolicies, RangerRoles, ServiceTags, RangerUserStore and AuditFilter. */
export const KNOWN_DOCUMENT_FIELDS = {
  policies: shape(`${SERVICE} policyDeltas`, {
    policies: [POLICY],
    tagPolicies: shape(SERVICE, { policies: [POLICY] }),
    securityZones: { '*': ZONE },
  }),
  roles: shape('serviceName roleVersion roleUpdateTime', { rangerRoles: [ROLE] }),
  tags: shape(
    'op serviceName tagVersion tagUpdateTime tagDefinitions resourceToTagIds isDelta tagsChangeExtent isTagsDeduped',
    { tags: { '*': TAG }, serviceResources: [TAGGED] },
  ),
  users: shape(
    'userStoreVersion userStoreUpdateTime userAttrMapping groupAttrMapping userGroupMapping userCloudIdMapping ' +
      'groupCloudIdMapping',
  ),
  auditFilter: shape('accessResult accessTypes actions users groups roles isAudited', { resources: RESOURCES }),
} as const;

/**
 * Visits each object in a document, and yields its fields that the model lacks. So a caller can pause between two objects.
 * Throws RangerDocumentError for a value of the wrong type.
 */
export function* unknownFields(json: JsonObjectReader, known: Shape): Generator<readonly [JsonObjectReader, string[]]> {
  const isKnown = (name: string): boolean => Object.hasOwn(known, name);
  yield [json, isKnown('*') ? [] : json.names.filter((name) => !isKnown(name))];
  for (const name of json.names) {
    const inner = isKnown(name) ? known[name] : known['*'];
    if (Array.isArray(inner)) for (const each of json.objects(name)) yield* unknownFields(each, inner[0]);
    else if (inner) yield* unknownFields(json.object(name), inner as Shape);
  }
}
