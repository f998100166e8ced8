import { readdir } from 'node:fs/promises';
import { acceptedConnections } from '../connections/index.js';
import { descriptorLimit } from '../disk/index.js';
import type { Clock } from '../env/index.js';
import type { Lifecycle } from '../lifecycle/index.js';
import { usableCores } from '../system/index.js';
import { eventLoopBusyMs } from './event-loop.js';
import { MachineLoad } from './machine-load.js';
import type { Metrics } from './metrics.js';
import { ProcessMonitor } from './process-monitor.js';
import { RFS_VERSION } from './version.js';

const MICROSECONDS = 1e6;

/**
 * Adds the process metrics of every daemon, until `lifecycle` closes: the delays of its event loop, garbage
 * collections, and CPU time, memory and file descriptors under the names that all Prometheus clients use. PERF:
 * `collectDefaultMetrics` of prom-client has these too, but wakes the process 100 times a second.
 * @param directories the directories in which the daemon stores data. The load of their disks is shown
 */
export async function openProcessMetrics(
  metrics: Metrics,
  lifecycle: Lifecycle,
  clock: Clock,
  directories: () => readonly { readonly path: string }[] = () => [],
): Promise<ProcessMonitor> {
  const activity = await lifecycle.open(
    'process activity',
    () => new ProcessMonitor(clock),
    (opened) => opened.close(),
  );
  const { delay, minor, major } = activity;
  delay.publish(metrics);
  metrics.measureTotal(
    'rfs_main_thread_busy_seconds_total',
    'Time in which the main thread was not idle',
    () => eventLoopBusyMs() / 1000,
  );
  metrics.measure(
    'rfs_usable_cores',
    'Cores that the process may use, within the CPU limit of its cgroup',
    usableCores,
  );
  const machine = new MachineLoad(() => directories().map(({ path }) => path));
  metrics.measureTotals(
    'rfs_machine_busy_seconds_total',
    "Busy time of the cores, of this daemon's disks, and of links with a known speed; a rate of 1 is saturation",
    ['resource', 'device'],
    async () => (await machine.busyTimes()).map(({ seconds, ...labels }) => [labels, seconds]),
  );
  metrics.measureTotal(
    'rfs_gc_seconds_total',
    'Pauses for garbage collection',
    () => (minor.totalMs + major.totalMs) / 1000,
  );
  const { build } = metrics.declare({
    build: {
      kind: 'gauge',
      name: 'rfs_build_info',
      help: 'Always 1; the label names the release',
      labels: ['version'],
    },
  });
  build.set({ version: RFS_VERSION }, 1);
  const startSeconds = Math.round(clock.nowMs() / 1000 - process.uptime());
  metrics.measure('process_start_time_seconds', 'Start of the process, in seconds since 1970', () => startSeconds);
  metrics.measureTotal('process_cpu_seconds_total', 'CPU time of the process', () => {
    const { user, system } = process.cpuUsage();
    return (user + system) / MICROSECONDS;
  });
  metrics.measure('process_resident_memory_bytes', 'Memory of the process', () => process.memoryUsage.rss());
  metrics.measure('process_open_fds', 'Open file descriptors; not known on every system', countOpenDescriptors);
  metrics.measure('process_max_fds', 'Limit for open file descriptors; not known on every system', maxOpenDescriptors);
  metrics.measure(
    'rfs_anonymous_connections',
    'Unauthenticated connections on all ports',
    () => acceptedConnections.anonymous.size,
  );
  metrics.measureTotal(
    'rfs_anonymous_connections_closed_total',
    'Unauthenticated connections that were closed because there were too many',
    () => acceptedConnections.anonymous.evicted,
  );
  metrics.measureTotal(
    'rfs_user_connections_closed_total',
    'Connections that were closed because users held too many file descriptors',
    () => acceptedConnections.ofUsers.evicted,
  );
  return activity;
}

/** The number of open file descriptors. NaN means unknown to Prometheus. Only Linux has these files. */
export const countOpenDescriptors = (): Promise<number> => entries('/proc/self/fd');

/** The number of threads of this process; NaN where it is not known. */
export const countProcessThreads = (): Promise<number> => entries('/proc/self/task');

function entries(directory: string): Promise<number> {
  return readdir(directory).then(
    ({ length }) => length,
    () => Number.NaN,
  );
}

/** The limit for open file descriptors; NaN where it is not known. */
export function maxOpenDescriptors(): Promise<number> {
  return descriptorLimit().then(
    (limit) => limit ?? Number.NaN,
    () => Number.NaN,
  );
}
