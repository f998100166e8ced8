import type { AccessPolicyCondition, InclusiveRange } from '@rfs/namenode/policy-engine';
import type { JsonObjectReader } from './json.js';

/** The identity of this cluster, as Ranger's conditions see it. */
export interface ClusterIdentity {
  readonly clusterName: string;
  readonly clusterType: string;
}

const ALWAYS: AccessPolicyCondition = { kind: 'constant', holds: true };
const EXPIRY_SCRIPT = "ctx.isAccessedAfter('expiry_date');";

/** The evaluators of Ranger that need no script, by the names of their classes. */
const EVALUATORS = new Map<
  string,
  (values: readonly string[], cluster: ClusterIdentity) => AccessPolicyCondition | undefined
>([
  ['RangerIpMatcher', addressCondition],
  ['RangerTimeOfDayMatcher', timeOfDayCondition],
  ['RangerAccessedFromClusterCondition', (values, { clusterName }) => among(values, clusterName, true)],
  ['RangerAccessedNotFromClusterCondition', (values, { clusterName }) => among(values, clusterName, false)],
  ['RangerAccessedFromClusterTypeCondition', (values, { clusterType }) => among(values, clusterType, true)],
  ['RangerAccessedNotFromClusterTypeCondition', (values, { clusterType }) => among(values, clusterType, false)],
  ['RangerAnyOfExpectedTagsPresentConditionEvaluator', (values) => tagsCondition('any', values)],
  ['RangerTagsAllPresentConditionEvaluator', (values) => tagsCondition('all', values)],
  ['RangerNoneOfExpectedTagsPresentConditionEvaluator', (values) => tagsCondition('none', values)],
]);

/** The conditions of a policy or an item. The service's definition says which class evaluates each type. */
export function conditionsOf(
  holder: JsonObjectReader,
  serviceDef: JsonObjectReader,
  cluster: ClusterIdentity,
): AccessPolicyCondition[] {
  return holder.objects('conditions').map((condition) => {
    const [type, values] = [condition.text('type'), condition.texts('values')];
    const declared = serviceDef.objects('policyConditions').find((each) => each.text('name') === type);
    if (declared?.object('evaluatorOptions').option('scriptTemplate') === EXPIRY_SCRIPT) {
      return { kind: 'expiry', isAfter: !/^(no|false)$/i.test(values[0]?.trim() ?? '') };
    }
    const evaluator = EVALUATORS.get(declared?.text('evaluator').split('.').at(-1) ?? '');
    return evaluator?.(values, cluster) ?? { kind: 'undecidable', what: `the condition ${type}` };
  });
}

function addressCondition(values: readonly string[]): AccessPolicyCondition {
  if (values.length === 0 || values.some((value) => /^(\*([.:]\*)*)?$/.test(value))) return ALWAYS;
  const addresses = values.map((value) => value.toLowerCase().replace(/([.:])\*([.:]\*)*$/, '$1*'));
  return {
    kind: 'address',
    exact: addresses.filter((address) => !/[.:]\*$/.test(address)),
    prefixes: addresses.filter((address) => /[.:]\*$/.test(address)).map((address) => address.slice(0, -1)),
  };
}

/** Values such as "9 AM - 5:30 p.m.". */
function timeOfDayCondition(values: readonly string[]): AccessPolicyCondition | undefined {
  const minuteOf = (text = ''): number => {
    const [, hour, minute = 0, half = ''] = /^ *(\d\d?)(?::(\d\d?))? *([ap])\.?m\.? *$/i.exec(text) ?? [];
    return ((Number(hour) % 12) + (half.toLowerCase() === 'p' ? 12 : 0)) * 60 + Number(minute);
  };
  const minutes = values.map((value): InclusiveRange => [minuteOf(value.split('-')[0]), minuteOf(value.split('-')[1])]);
  if (minutes.flat().some(Number.isNaN)) return undefined;
  return minutes.length === 0 ? ALWAYS : { kind: 'timeOfDay', minutes };
}

function among(values: readonly string[], name: string, wanted: boolean): AccessPolicyCondition {
  return { kind: 'constant', holds: values.length === 0 || values.includes(name) === wanted };
}

function tagsCondition(present: 'any' | 'all' | 'none', values: readonly string[]): AccessPolicyCondition {
  return { kind: 'tags', present, types: values.map((value) => value.trim()) };
}
