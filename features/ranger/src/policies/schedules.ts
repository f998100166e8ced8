import type {
  AccessPolicyCondition,
  InclusiveRange,
  PolicyValidityRecurrence,
  PolicyValiditySchedule,
} from '@rfs/namenode/policy-engine';
import type { JsonObjectReader } from './json.js';

const MINUTE_MS = 60_000;
const DAY_MINUTES = 24 * 60;
/** The maximum length of a recurrence, because an access check iterates over each of its days. */
const MAX_RECURRENCE_MINUTES = 366 * DAY_MINUTES;
const ANY: readonly InclusiveRange[] = [[0, 9999]];

/** The condition that one of the schedules applies (RangerValiditySchedule); none without schedules. */
export function validityScheduleConditions(given: readonly JsonObjectReader[]): AccessPolicyCondition[] {
  if (given.length === 0) return [];
  const schedules = given.map(scheduleOf);
  if (schedules.every((schedule) => schedule !== undefined)) return [{ kind: 'schedules', schedules }];
  return [{ kind: 'undecidable', what: 'a schedule that cannot be read' }];
}

function scheduleOf(json: JsonObjectReader): PolicyValiditySchedule | undefined {
  const zone = json.text('timeZone').trim() || 'GMT';
  const [start, end] = [json.text('startTime'), json.text('endTime')];
  const period: InclusiveRange = [
    start === '' ? 0 : instantOf(start, zone),
    end === '' ? Number.MAX_SAFE_INTEGER : instantOf(end, zone),
  ];
  const recurrences = json.objects('recurrences').map(recurrenceOf);
  if (period.some(Number.isNaN) || !recurrences.every((each) => each !== undefined)) return undefined;
  // In Ranger, a recurrence without a length always applies.
  return { period, recurrences: recurrences.some(({ lengthMinutes }) => lengthMinutes <= 0) ? [] : recurrences };
}

function recurrenceOf(json: JsonObjectReader): PolicyValidityRecurrence | undefined {
  const [schedule, interval] = [json.object('schedule'), json.object('interval')];
  const field = (name: string, blank: readonly InclusiveRange[]): readonly InclusiveRange[] => {
    const text = schedule.text(name).trim();
    if (text === '' || text.includes('*')) return text === '' ? blank : ANY;
    return text.split(',').map((part) => {
      const [, from, to = from] = /^\s*(\d+)(?:-(\d+))?\s*$/.exec(part) ?? [];
      return [Number(from), Number(to)];
    });
  };
  const fields = {
    minutes: field('minute', ANY),
    hours: field('hour', ANY),
    daysOfMonth: field('dayOfMonth', []),
    daysOfWeek: field('dayOfWeek', []),
    months: field('month', ANY),
    years: field('year', ANY),
  };
  const lengthMinutes =
    interval.number('days', 0) * DAY_MINUTES + interval.number('hours', 0) * 60 + interval.number('minutes', 0);
  const isValid = lengthMinutes <= MAX_RECURRENCE_MINUTES && !Object.values(fields).flat(2).some(Number.isNaN);
  return isValid ? { ...fields, lengthMinutes } : undefined;
}

/** Ms since the epoch of "yyyy/MM/dd HH:mm:ss" in a time zone. NaN if the text or the zone is not valid. */
function instantOf(text: string, zone: string): number {
  const parts = /^(\d{4})\/(\d\d?)\/(\d\d?) (\d\d?):(\d\d?):(\d\d?)$/.exec(text.trim())?.slice(1).map(Number);
  if (parts === undefined) return Number.NaN;
  const [year = 0, month = 0, ...rest] = parts;
  const localMs = Date.UTC(year, month - 1, ...rest);
  return localMs - offsetMsOf(zone, localMs - offsetMsOf(zone, localMs));
}

/** Local time minus UTC at an instant. NaN for an unknown zone. */
function offsetMsOf(zone: string, atMs: number): number {
  const [, sign, hours = 0, minutes = 0] = /^GMT(?:([+-])(\d\d?):?(\d\d)?)?$/.exec(zone) ?? [];
  if (zone === 'GMT' || sign !== undefined) {
    return (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * MINUTE_MS;
  }
  try {
    const parts = new Intl.DateTimeFormat('en-US', { timeZone: zone, timeZoneName: 'longOffset' }).formatToParts(atMs);
    return offsetMsOf(parts.find(({ type }) => type === 'timeZoneName')?.value ?? '', atMs);
  } catch (error) {
    if (error instanceof RangeError) return Number.NaN;
    throw error;
  }
}
