import type { Clock } from '@rfs/base/env';

/** A name and how often it occurred. */
export interface Counted {
  readonly name: string;
  readonly count: number;
}

/** The calls of clients in the last minutes, the most frequent first. */
export interface TopReport {
  readonly operations: readonly Counted[];
  readonly users: readonly (Counted & { readonly operations: readonly Counted[] })[];
  /** The directories that calls named, and the parent directories of the files that they named. */
  readonly directories: readonly Counted[];
}

const MINUTE_MS = 60_000;
/** The longest period that is recorded, as in HDFS's nntop. */
const MINUTES = 25;
/**
 * The first calls of a minute are all counted, then one call out of 32, and later one out of 1024, with that weight.
 * Each of these steps counts 1000 calls.
 */
const STEP = 32;
const COUNTED_PER_STEP = 1000;
/** The number of names that are kept for each minute. Rare ones are dropped. */
const KEPT = 500;
const SHOWN = 10;
/** A caller can send a path of many megabytes, and it would stay in memory. */
const MAX_COUNTED_PATH_LENGTH = 2000;

/** The calls of one minute. */
class Minute {
  /** Identifies the minute: the wall-clock time in minutes. */
  number = -1;
  calls = 0;
  /** The number of calls by user and method. */
  readonly users = new Map<string, Map<string, number>>();
  readonly directories = new Map<string, number>();

  begin(number: number): void {
    this.number = number;
    this.calls = 0;
    this.users.clear();
    this.directories.clear();
  }
}

/** Counts calls by user, method and directory (TopMetrics). PERF: under load, most calls cost only one addition. */
export class TopCalls {
  /** The number of calls since the start. */
  total = 0;
  private readonly clock: Clock;
  private readonly minutes = Array.from({ length: MINUTES }, () => new Minute());
  private current = this.minutes[0] as Minute;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /**
   * Must be called at least every few seconds, because calls are counted for the minute that was current at the last
   * `tick`.
   */
  tick(): void {
    const number = Math.floor(this.clock.nowMs() / MINUTE_MS);
    if (this.current.number === number) return;
    this.current = this.minutes[number % MINUTES] as Minute;
    this.current.begin(number);
  }

  record(method: string, request: object, user: string): void {
    this.total++;
    const { current } = this;
    const number = current.calls++;
    const each = weightOf(number);
    if (number % each === 0) count(current, method, request, user, each);
  }

  /** The busiest names of the last `minutes`, including the current minute. */
  of(minutes: number): TopReport {
    const newest = Math.floor(this.clock.nowMs() / MINUTE_MS);
    const operations = new Map<string, number>();
    const directories = new Map<string, number>();
    const users = new Map<string, Map<string, number>>();
    for (const minute of this.minutes) {
      if (minute.number <= newest - minutes || minute.number > newest) continue;
      for (const [directory, calls] of minute.directories) add(directories, directory, calls);
      for (const [user, methods] of minute.users) {
        const own = users.get(user) ?? new Map<string, number>();
        users.set(user, own);
        for (const [method, calls] of methods) {
          add(own, method, calls);
          add(operations, method, calls);
        }
      }
    }
    const busy = [...users].map(([name, methods]) => ({ name, count: sum(methods), operations: most(methods) }));
    return {
      operations: most(operations),
      users: busy.sort((a, b) => b.count - a.count).slice(0, SHOWN),
      directories: most(directories),
    };
  }
}

/** One call out of this many is counted. `number` is how many calls the minute had before. */
function weightOf(number: number): number {
  if (number < COUNTED_PER_STEP) return 1;
  return number < COUNTED_PER_STEP * STEP ? STEP : STEP * STEP;
}

function count(minute: Minute, method: string, request: object, user: string, calls: number): void {
  let methods = minute.users.get(user);
  if (methods === undefined) {
    methods = new Map();
    minute.users.set(user, methods);
    if (minute.users.size > 2 * KEPT) thin(minute.users, sum);
  }
  add(methods, method, calls);
  const { src } = request as { readonly src?: unknown };
  if (typeof src !== 'string' || src.length > MAX_COUNTED_PATH_LENGTH) return;
  add(minute.directories, src.slice(0, Math.max(1, src.lastIndexOf('/'))), calls);
  if (minute.directories.size > 2 * KEPT) thin(minute.directories, (each) => each);
}

/** Keeps the more frequent half of the names. */
function thin<T>(counts: Map<string, T>, callsOf: (value: T) => number): void {
  const names = [...counts].sort((a, b) => callsOf(b[1]) - callsOf(a[1])).slice(KEPT);
  for (const [name] of names) counts.delete(name);
}

function add(counts: Map<string, number>, name: string, calls: number): void {
  counts.set(name, (counts.get(name) ?? 0) + calls);
}

function sum(counts: ReadonlyMap<string, number>): number {
  let total = 0;
  for (const calls of counts.values()) total += calls;
  return total;
}

function most(counts: ReadonlyMap<string, number>): Counted[] {
  const all = [...counts].map(([name, calls]) => ({ name, count: calls }));
  return all.sort((a, b) => b.count - a.count).slice(0, SHOWN);
}
