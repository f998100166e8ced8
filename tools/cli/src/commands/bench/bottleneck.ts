import type { ClusterResourceUsage, ProcessUsageSample } from './resource-usage.js';

/** The advice for each result of `findBottleneck`. */
const NEXT_STEPS = {
  'client CPU': 'The client is the bottleneck, not the cluster. Run several instances of rfs bench concurrently.',
  cores: 'Stop other work on that machine, give it more cores, or spread the daemons over more machines.',
  'namenode main thread':
    'Run "rfs top" to see which users cause the load. Use faster cores, or add nameservices (rfs federation).',
  'datanode main thread':
    'The load on this thread grows with the number of blocks. Write larger files, or add datanodes.',
  'datanode workers':
    'One stream uses one worker. Use more streams, and raise rfs.datanode.workers if that machine has idle cores.',
  disk: 'Use faster disks, or more disks. A name directory should be on a dedicated SSD.',
  network: 'Use a faster link, or spread the work over more machines.',
  latency: 'The workload is latency-bound. Use more concurrent streams, or reduce the round-trip time.',
  unknown: 'Make the missing metrics available, or monitor the resource with system tools, and run rfs bench again.',
} as const;

type Resource = keyof typeof NEXT_STEPS;

/** The utilization of one resource during a benchmark. */
interface Use {
  readonly resource: Resource;
  /** Such as `disk sda of datanode 10.0.0.7:9864`. */
  readonly where: string;
  /** From 0 to 1. */
  readonly busy: number;
}

/** The bottleneck of a benchmark. */
export interface Bottleneck {
  readonly resource: Resource;
  readonly reason: string;
  readonly next: string;
  /** The busiest one of each kind of resource, the busiest first. */
  readonly measured: readonly Use[];
  /** What could not be measured, and why. */
  readonly gaps: readonly string[];
}

/** The utilization from which a resource counts as saturated. */
const SATURATED = 0.85;
/**
 * If the readings are further apart than this multiple of the measurement's duration, the surrounding pauses hide a
 * saturation.
 */
const MAX_STRETCH = 1.1;

/**
 * Names the resource that was saturated between two readings. Reports `latency` only if all resources were measured.
 */
export function findBottleneck(before: ClusterResourceUsage, after: ClusterResourceUsage, tookMs: number): Bottleneck {
  const gaps = [...before.gaps, ...after.gaps];
  const uses: Use[] = [];
  const hasNetwork = after.readings.some(({ isLocal }) => !isLocal);
  for (const last of after.readings) {
    const first = before.readings.find(({ name }) => name === last.name);
    if (first === undefined) continue;
    const own = usesOf(first, last);
    for (const use of own) uses.push(use);
    if (own.some(({ busy }) => busy < 0)) gaps.push(`${last.name} has restarted`);
    if (last.atMs - first.atMs > tookMs * MAX_STRETCH) gaps.push('the run was too short; increase --seconds');
    const needed = ['main thread', 'cores', last.role !== 'client' && 'disk', hasNetwork && 'network'];
    const missing = needed.filter((kind) => kind && !first.times.some(({ resource }) => resource === kind));
    if (missing.length > 0) gaps.push(`${last.name} reports no metric for its ${missing.join(', ')}`);
  }
  uses.sort((a, b) => b.busy - a.busy);
  const measured = uses.filter((use) => uses.find(({ resource }) => resource === use.resource) === use);
  const limit = (resource: Resource, reason: string) => ({
    resource,
    reason,
    next: NEXT_STEPS[resource],
    measured,
    gaps: [...new Set(gaps)],
  });
  const saturated = measured.filter(({ busy }) => busy >= SATURATED);
  // A thread that waits for a core looks busy too.
  const found = saturated.find(({ resource }) => resource === 'cores') ?? saturated[0];
  if (found !== undefined) return limit(found.resource, formatUse(found));
  const idle = `no measured resource was saturated${measured[0] ? ` (at most ${formatUse(measured[0])})` : ''}`;
  return gaps.length === 0 ? limit('latency', idle) : limit('unknown', `${gaps[0]}, and ${idle}`);
}

function usesOf(first: ProcessUsageSample, { role, name, atMs, times }: ProcessUsageSample): Use[] {
  return times.flatMap(({ resource, device, seconds }) => {
    const earlier = first.times.find((time) => time.resource === resource && time.device === device);
    if (earlier === undefined) return [];
    const busy = Math.min(1, Math.round(((seconds - earlier.seconds) * 100_000) / (atMs - first.atMs)) / 100);
    const where = `${resource}${device && ` ${device}`} of ${name}`;
    if (resource === 'worker') return [{ resource: 'datanode workers', where, busy }];
    if (resource !== 'main thread') return [{ resource, where, busy }];
    if (role === 'client') return [{ resource: 'client CPU', where: 'rfs bench itself', busy }];
    return [{ resource: `${role} main thread`, where, busy } satisfies Use] as Use[];
  });
}

function formatUse({ where, busy }: Use): string {
  return `${where}: ${Math.round(busy * 100)} % busy`;
}
