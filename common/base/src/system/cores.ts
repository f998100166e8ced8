import { availableParallelism } from 'node:os';
import { cgroupCpuLimit } from './cgroups.js';

/**
 * The cores that this process can keep busy, within the CPU limits of its container or systemd unit, and of all above it.
 */
export function usableCores(): number {
  return Math.min(availableParallelism(), Math.ceil(cgroupCpuLimit()));
}
