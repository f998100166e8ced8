import { binarySearchFirst } from '@rfs/base/collections';
import { policyItemsOf, type RangerPolicySet } from './policy-set.js';

const MINUTE_MS = 60_000;

/** Divides time into periods within which no condition of a policy set changes its result. */
export class PolicyTimePeriods {
  /** The first instants of periods, ascending, in ms since the epoch. */
  private readonly boundariesMs: number[] = [];
  /** True if a condition can also change its result with each minute of the local time. */
  private readonly dependsOnMinute: boolean = false;
  private readonly utcOffsetMs: number;

  constructor({ policies, tagPolicies, tagged, utcOffsetMs }: RangerPolicySet) {
    this.utcOffsetMs = utcOffsetMs;
    const tags = tagged.flatMap((resource) => resource.tags);
    const items = [...policies, ...tagPolicies].flatMap((policy) => [policy, ...policyItemsOf(policy)]);
    for (const { expiryMs } of tags) if (expiryMs !== null) this.boundariesMs.push(expiryMs);
    for (const condition of [...items, ...tags].flatMap(({ conditions }) => conditions)) {
      if (condition.kind === 'timeOfDay') this.dependsOnMinute = true;
      if (condition.kind !== 'schedules') continue;
      for (const { period, recurrences } of condition.schedules) {
        this.boundariesMs.push(period[0], period[1] + 1);
        if (recurrences.length > 0) this.dependsOnMinute = true;
      }
    }
    this.boundariesMs.sort((a, b) => a - b);
  }

  /** Identifies the period of a time, which is in whole ms since the epoch. */
  periodOf(timeMs: number): string {
    const passed = binarySearchFirst(this.boundariesMs, (boundaryMs) => boundaryMs > timeMs);
    // A recurrence includes the first ms of the minute in which it ends, so that ms is a period of its own.
    const minutes = this.dependsOnMinute ? (timeMs + this.utcOffsetMs) / MINUTE_MS : 0;
    return `${passed} ${Math.floor(minutes)} ${Math.ceil(minutes)}`;
  }
}
