import type {
  AccessPolicyCondition,
  InclusiveRange,
  PolicyResourceTag,
  PolicyValidityRecurrence,
} from './policy-set.js';
import type { AccessRequest } from './request.js';

const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;

/** The result of a condition; undefined if rfs cannot evaluate it. */
export type PolicyConditionResult = boolean | undefined;

/** What conditions may depend on. */
export interface PolicyConditionContext {
  readonly request: AccessRequest;
  readonly utcOffsetMs: number;
  /** All tags of the path. */
  readonly tags: readonly PolicyResourceTag[];
  /** In a tag policy, the tag for which it is evaluated. */
  readonly tag: PolicyResourceTag | undefined;
}

/** Whether all conditions hold. */
export function evaluatePolicyConditions(
  conditions: readonly AccessPolicyCondition[],
  context: PolicyConditionContext,
): PolicyConditionResult {
  let all: PolicyConditionResult = true;
  for (const condition of conditions) {
    const truth = holds(condition, context);
    if (truth === false) return false;
    all &&= truth;
  }
  return all;
}

function holds(
  condition: AccessPolicyCondition,
  { request: { address, timeMs }, utcOffsetMs, tags, tag }: PolicyConditionContext,
): PolicyConditionResult {
  const localMs = timeMs + utcOffsetMs;
  const isTimeKnown = Number.isNaN(timeMs) ? undefined : true;
  switch (condition.kind) {
    case 'constant':
      return condition.holds;
    case 'undecidable':
      return undefined;
    case 'address':
      if (address === '') return undefined;
      return spellingsOf(address).some(
        (text) => condition.exact.includes(text) || condition.prefixes.some((prefix) => text.startsWith(prefix)),
      );
    case 'timeOfDay': {
      const now = Math.floor((localMs % DAY_MS) / MINUTE_MS);
      const covers = ([from, to]: InclusiveRange): boolean =>
        from < to ? from <= now && now <= to : from <= now || now <= to;
      return isTimeKnown && condition.minutes.some(covers);
    }
    case 'schedules':
      return (
        isTimeKnown &&
        condition.schedules.some(
          ({ period, recurrences }) =>
            isIn([period], timeMs) && (recurrences.length === 0 || recurrences.some((each) => recurs(each, localMs))),
        )
      );
    case 'tags': {
      const isPresent = (type: string): boolean => tags.some((each) => each.type === type);
      if (condition.present === 'all') return condition.types.every(isPresent);
      return condition.types.some(isPresent) === (condition.present === 'any');
    }
    case 'expiry':
      if (tag === undefined || tag.expiryMs === null) return undefined;
      return isTimeKnown && timeMs >= tag.expiryMs === condition.isAfter;
  }
}

/**
 * The textual forms of an IP address. Java writes the zeros of an IPv6 address that Node.js omits, and policies were
 * written for Java.
 */
function spellingsOf(address: string): string[] {
  if (!address.includes('::')) return [address];
  const [head = [], tail = []] = address.split('::').map((part) => part.split(':').filter((group) => group !== ''));
  const zeros = new Array<string>(Math.max(0, 8 - head.length - tail.length)).fill('0');
  return [address, [...head, ...zeros, ...tail].join(':')];
}

/**
 * Whether a period of the recurrence has begun, and not yet ended. Like RangerRecurrenceEvaluator, it goes back to the nearest
 * minute first, then to the hour and then to the day. So of several periods in one hour or day it may miss the latest.
 */
function recurs(recurrence: PolicyValidityRecurrence, localMs: number): boolean {
  const earliestMs = localMs - recurrence.lengthMinutes * MINUTE_MS;
  const start = new Date(localMs - (localMs % MINUTE_MS));
  const goBack = (stepMs: number, fits: () => boolean): void => {
    while (start.getTime() >= earliestMs && !fits()) start.setTime(start.getTime() - stepMs);
  };
  if (recurrence.minutes.every(([from, to]) => from > Math.min(to, 59))) return false;
  goBack(MINUTE_MS, () => isIn(recurrence.minutes, start.getUTCMinutes()));
  goBack(60 * MINUTE_MS, () => isIn(recurrence.hours, start.getUTCHours()));
  goBack(DAY_MS, () => beginsOn(recurrence, start));
  return start.getTime() >= earliestMs;
}

function beginsOn({ years, months, daysOfMonth, daysOfWeek }: PolicyValidityRecurrence, day: Date): boolean {
  if (!isIn(years, day.getUTCFullYear()) || !isIn(months, day.getUTCMonth() + 1)) return false;
  return isIn(daysOfMonth, day.getUTCDate()) || isIn(daysOfWeek, day.getUTCDay() + 1);
}

function isIn(ranges: readonly InclusiveRange[], value: number): boolean {
  return ranges.some(([from, to]) => from <= value && value <= to);
}
