import { readFileSync } from 'node:fs';
import { minOf } from '../collections/index.js';

const CGROUPS = '/sys/fs/cgroup';

/** Returns the text of a file of /proc or /sys, which is empty if the file is missing. */
export type ReadKernelFile = (path: string) => string;

/** A cgroup of one controller. */
interface Cgroup {
  readonly isVersion2: boolean;
  file(name: string): string;
}

/** The lowest CPU quota of the process's cgroup and of its ancestors, in cores. Infinity without one. */
export function cgroupCpuLimit(read: ReadKernelFile = readOrEmpty): number {
  const limits = cgroupsOf('cpu', read).map(({ isVersion2, file }) => {
    const files = isVersion2 ? ['cpu.max'] : ['cpu.cfs_quota_us', 'cpu.cfs_period_us'];
    const [quota = 0, period = 0] = files.map(file).join(' ').split(/\s+/).map(Number);
    return quota > 0 && period > 0 ? quota / period : Number.POSITIVE_INFINITY;
  });
  return minOf(limits);
}

/** The lowest memory limit of the process's cgroup and of its ancestors, in bytes. Infinity without one. */
export function cgroupMemoryLimit(read: ReadKernelFile = readOrEmpty): number {
  return minOf(cgroupsOf('memory', read).map(memoryLimitOf));
}

/**
 * How many more bytes this process and its children can use before the machine or any of their cgroups is full. Other
 * members of these cgroups count, and caches that the kernel can drop do not. Infinity on other systems than Linux.
 */
export function memoryHeadroom(read: ReadKernelFile = readOrEmpty): number {
  const headrooms = cgroupsOf('memory', read).map((cgroup) => {
    const limit = memoryLimitOf(cgroup);
    return Number.isFinite(limit) ? limit - unreclaimableBytesOf(cgroup) : limit;
  });
  const availableKib = numberAfter('MemAvailable:', read('/proc/meminfo')) ?? Number.POSITIVE_INFINITY;
  return Math.max(0, Math.min(availableKib * 1024, minOf(headrooms)));
}

/** Above memory.high, the kernel stalls all processes of the cgroup. */
function memoryLimitOf({ isVersion2, file }: Cgroup): number {
  const files = isVersion2 ? ['memory.max', 'memory.high'] : ['memory.limit_in_bytes'];
  return minOf(files.map((name) => Number(file(name)) || Number.POSITIVE_INFINITY));
}

/** The lists of file pages have neither tmpfs nor locked pages. */
function unreclaimableBytesOf({ isVersion2, file }: Cgroup): number {
  const caches = isVersion2
    ? ['active_file', 'inactive_file', 'slab_reclaimable']
    : ['total_active_file', 'total_inactive_file'];
  const stat = file('memory.stat');
  const usedBytes = Number(file(isVersion2 ? 'memory.current' : 'memory.usage_in_bytes'));
  return caches.reduce((bytes, name) => bytes - (numberAfter(name, stat) ?? 0), usedBytes);
}

function numberAfter(name: string, lines: string): number | undefined {
  const digits = new RegExp(`^${name} +(\\d+)`, 'm').exec(lines)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/** The process's cgroup and its ancestors. */
function cgroupsOf(controller: 'cpu' | 'memory', read: ReadKernelFile): Cgroup[] {
  const cgroups: Cgroup[] = [];
  for (const [, controllers = '', path = ''] of read('/proc/self/cgroup').matchAll(/^\d+:([^:]*):(.*)$/gm)) {
    const isVersion2 = controllers === '';
    if (!isVersion2 && !controllers.split(',').includes(controller)) continue;
    // A container may see its own cgroup as the root, although the path is that on the machine.
    for (const names = path.split('/'); names.length > 0; names.pop()) {
      const directory = `${CGROUPS}${isVersion2 ? '' : `/${controller}`}${names.join('/')}`;
      cgroups.push({ isVersion2, file: (name) => read(`${directory}/${name}`) });
    }
  }
  return cgroups;
}

function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    // Only Linux has these files, and only for the controllers that are enabled.
    return '';
  }
}
