import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';

const CGROUPS = '/sys/fs/cgroup';

/**
 * The cores that this process can keep busy, within the CPU limits of its container or systemd unit, and of all above it.
 */
export function usableCores(): number {
  return Math.min(availableParallelism(), Math.ceil(cgroupCpuLimit(readOrEmpty)));
}

/**
 * The lowest CPU quota of the process's cgroup and of its ancestors, in cores. Infinity without one.
 * @param read returns an empty text for a file that is missing
 */
export function cgroupCpuLimit(read: (path: string) => string): number {
  let cores = Number.POSITIVE_INFINITY;
  for (const [, controllers = '', path = ''] of read('/proc/self/cgroup').matchAll(/^\d+:([^:]*):(.*)$/gm)) {
    const isVersion2 = controllers === '';
    if (!isVersion2 && !controllers.split(',').includes('cpu')) continue;
    // A container may see its own cgroup as the root, although the path is that on the machine.
    for (const names = path.split('/'); names.length > 0; names.pop()) {
      const directory = `${CGROUPS}${isVersion2 ? '' : '/cpu'}${names.join('/')}`;
      const files = isVersion2 ? ['cpu.max'] : ['cpu.cfs_quota_us', 'cpu.cfs_period_us'];
      const text = files.map((file) => read(`${directory}/${file}`)).join(' ');
      const [quota = 0, period = 0] = text.split(/\s+/).map(Number);
      if (quota > 0 && period > 0) cores = Math.min(cores, quota / period);
    }
  }
  return cores;
}

function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    // Only Linux has these files, and only for the controllers that are enabled.
    return '';
  }
}
