import { getPriority, setPriority } from 'node:os';

/**
 * Other threads get three times as much of a busy core. With a lower priority, the work would barely progress when a
 * machine is busy for long.
 */
const PRIORITY = 5;

/** Lowers the priority of the calling thread below that of threads that serve clients. Does nothing outside Linux. */
export function lowerThreadPriority(): void {
  // Elsewhere, this would change the priority of the whole process.
  // Only root may raise a priority, and that of the daemon may be lower already.
  if (process.platform === 'linux' && getPriority() < PRIORITY) setPriority(0, PRIORITY);
}
