import type { Clock } from '@rfs/base/env';
import type { CallContext } from '@rfs/protocol/service';

/** A name and how often it occurred. */
export interface NamedCount {
  readonly name: string;
  readonly count: number;
}

/** The calls of clients in the last minutes, the most frequent first. */
export interface TopCallsReport {
  readonly operations: readonly NamedCount[];
  readonly users: readonly (NamedCount & { readonly operations: readonly NamedCount[] })[];
  /** See `jobOf`. Calls without a caller context are left out. */
  readonly jobs: readonly NamedCount[];
  /** The directories that calls named, and the parent directories of the files that they named. */
  readonly directories: readonly NamedCount[];
}

type Origin = Pick<CallContext, 'user' | 'callerContext'>;

const MINUTE_MS = 60_000;
/** The longest period that is recorded, as in HDFS's nntop. */
const MINUTES = 25;
/**
 * The sampling factor. In each minute, the first calls are all counted, then 1 in 32, and later 1 in 1024, with the
 * corresponding weight. Each stage takes 1000 samples.
 */
const STEP = 32;
const COUNTED_PER_STEP = 1000;
/** The number of names that are kept for each minute. Rare ones are dropped. */
const KEPT = 500;
/**
 * The number of names in each list of a report. It exceeds the number that is displayed, so that reports can be summed.
 */
const REPORTED = 100;
/**
 * Limits the paths that are counted, because a caller can send a path of many megabytes, which would stay in memory.
 */
const MAX_COUNTED_PATH_LENGTH = 2000;
/** The default of hadoop.caller.context.max.size. */
const MAX_JOB_LENGTH = 128;

/** The numbers of calls by name. */
class Counts {
  /** By user and method. */
  readonly users = new Map<string, Map<string, number>>();
  readonly jobs = new Map<string, number>();
  readonly directories = new Map<string, number>();

  addCalls(user: string, method: string, calls: number): void {
    const methods = this.users.get(user) ?? new Map<string, number>();
    this.users.set(user, methods);
    add(methods, method, calls);
  }

  /** Keeps the more frequent half of each list that has become too long. */
  thin(): void {
    thin(this.users, sum);
    thin(this.jobs, (calls) => calls);
    thin(this.directories, (calls) => calls);
  }

  /** @param operations by default, those of the users */
  report(operations = this.operations()): TopCallsReport {
    const users = [...this.users].map(([name, methods]) => ({ name, count: sum(methods), operations: most(methods) }));
    return {
      operations: most(operations),
      users: users.sort((a, b) => b.count - a.count).slice(0, REPORTED),
      jobs: most(this.jobs),
      directories: most(this.directories),
    };
  }

  private operations(): Map<string, number> {
    const operations = new Map<string, number>();
    for (const methods of this.users.values()) for (const [method, calls] of methods) add(operations, method, calls);
    return operations;
  }
}

/** The calls of one minute. */
interface Minute {
  /** The wall-clock time in minutes. */
  readonly number: number;
  readonly counts: Counts;
  calls: number;
}

/** Counts calls by user, method, job and directory (TopMetrics). PERF: under load, most calls cost only one addition. */
export class TopCalls {
  /** The number of calls since the start. */
  total = 0;
  private readonly clock: Clock;
  private readonly displayPath: (path: string) => string;
  private current: Minute = { number: -1, counts: new Counts(), calls: 0 };
  private minutes: Minute[] = [];

  /** @param displayPath converts a path to the form that its owner knows */
  constructor(clock: Clock, displayPath: (path: string) => string = (path) => path) {
    this.clock = clock;
    this.displayPath = displayPath;
  }

  /**
   * Must be called at least every few seconds, because calls are counted for the minute that was current at the last
   * `tick`.
   */
  tick(): void {
    const number = Math.floor(this.clock.nowMs() / MINUTE_MS);
    if (this.current.number === number) return;
    this.current = { number, counts: new Counts(), calls: 0 };
    this.minutes = [...this.minutes.slice(-MINUTES), this.current];
  }

  record(method: string, request: object, origin: Origin): void {
    this.total++;
    // The namenode's own calls, such as the msync before it checks a token, have no user.
    if (origin.user === '') return;
    const calls = sampleWeightOf(this.current.calls++);
    if (calls > 0) this.addSample(method, request, origin, calls);
  }

  /** Adds a call that stands for `calls` calls. They are not added to `total`. */
  addSample(method: string, request: object, { user, callerContext }: Origin, calls: number): void {
    const { counts } = this.current;
    counts.addCalls(user, method, calls);
    if (callerContext) add(counts.jobs, jobOf(callerContext), calls);
    const { src } = request as { readonly src?: unknown };
    if (typeof src === 'string' && src.length <= MAX_COUNTED_PATH_LENGTH) {
      const path = this.displayPath(src);
      add(counts.directories, path.slice(0, Math.max(1, path.lastIndexOf('/'))), calls);
    }
    counts.thin();
  }

  /** The most frequent names of the last `minutes`. The oldest minute of the period is counted in part. */
  of(minutes: number): TopCallsReport {
    const now = this.clock.nowMs() / MINUTE_MS;
    const all = new Counts();
    for (const { number, counts } of this.minutes) {
      const share = number > now ? 0 : Math.min(1, number + 1 - (now - minutes));
      if (share <= 0) continue;
      const scaled = (calls: number): number => Math.ceil(calls * share);
      for (const [job, calls] of counts.jobs) add(all.jobs, job, scaled(calls));
      for (const [directory, calls] of counts.directories) add(all.directories, directory, scaled(calls));
      for (const [user, methods] of counts.users) {
        for (const [method, calls] of methods) all.addCalls(user, method, scaled(calls));
      }
    }
    return all.report();
  }
}

/** Adds up the reports of several namenodes. */
export function mergeTopCallsReports(reports: readonly TopCallsReport[]): TopCallsReport {
  const all = new Counts();
  const operations = new Map<string, number>();
  for (const report of reports) {
    for (const { name, count } of report.operations) add(operations, name, count);
    for (const { name, count } of report.jobs) add(all.jobs, name, count);
    for (const { name, count } of report.directories) add(all.directories, name, count);
    for (const user of report.users)
      for (const { name, count } of user.operations) all.addCalls(user.name, name, count);
  }
  return all.report(operations);
}

/** How many calls a call stands for; 0 if it is not sampled. `number` is the count of earlier calls in the minute. */
export function sampleWeightOf(number: number): number {
  const each = weightOf(number);
  return isSampled(number, each) ? each : 0;
}

/** The sampling weight: one in this many calls is counted. `number` is the count of earlier calls in the minute. */
function weightOf(number: number): number {
  if (number < COUNTED_PER_STEP) return 1;
  return number < COUNTED_PER_STEP * STEP ? STEP : STEP * STEP;
}

/**
 * True for one in every `each` numbers. The sampled position varies (Fibonacci hashing). With a fixed position, a
 * client that cycles through four kinds of calls would be sampled on only one kind.
 */
function isSampled(number: number, each: number): boolean {
  const hash = Math.imul(Math.floor(number / each), 0x9e3779b9) >>> 22;
  return number % each === hash % each;
}

/**
 * The job that a caller context belongs to. MapReduce, Tez and Spark name each task in the context, so the YARN or
 * Spark application id is extracted. Any other context is used whole, without the fields that HDFS's router adds.
 */
function jobOf(callerContext: string): string {
  // A copy, because a slice would keep the whole context in memory.
  const text = Buffer.from(callerContext.slice(0, MAX_JOB_LENGTH)).toString();
  const yarn = /(?:application|attempt|job|dag)_(\d+_\d+)/.exec(text)?.[1];
  if (yarn !== undefined) return `application_${yarn}`;
  return /^SPARK_[A-Z]+_(.+?)(?:_JId_.*)?$/.exec(text)?.[1] ?? text.replace(/,client(?:Ip|Port|Id):.*/, '');
}

function thin<T>(counts: Map<string, T>, callsOf: (value: T) => number): void {
  if (counts.size <= 2 * KEPT) return;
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

function most(counts: ReadonlyMap<string, number>): NamedCount[] {
  const all = [...counts].map(([name, calls]) => ({ name, count: calls }));
  return all.sort((a, b) => b.count - a.count).slice(0, REPORTED);
}
