import { type CpuProfiler, groupBySubsystem, subsystemTable } from '../profile/index.js';
import { type CapacitySubject, measureRound } from './rounds.js';

const ROLES = ['leader', 'follower'];

/**
 * Runs a command of the generator while the leader and one follower are profiled.
 * @returns a Markdown table with the time of their main threads by subsystem, and that many `functions` of each
 */
export async function profileRound(
  profiler: CpuProfiler,
  subject: CapacitySubject,
  command: string,
  functions: number,
): Promise<string> {
  const pids = subject.cluster.namenodes.slice(0, ROLES.length).map(({ pid }) => pid);
  const { recordings, result } = await profiler.record(pids, () => measureRound(subject, command));
  const columns = recordings.map((profile, at) => ({
    heading: ROLES[at]!,
    costs: groupBySubsystem(profile, result.mainThreadsUs[at]! * result.count),
    divisor: result.count,
  }));
  return subsystemTable(`${subject.name}: main thread, µs per operation`, columns, functions);
}
