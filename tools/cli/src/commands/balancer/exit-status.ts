/** The exit statuses of the balancer (ExitStatus). A shell sees only the lowest eight bits. */
const ExitStatus = {
  SUCCESS: 0,
  IN_PROGRESS: 1,
  ALREADY_RUNNING: -1,
  NO_MOVE_BLOCK: -2,
  NO_MOVE_PROGRESS: -3,
  IO_EXCEPTION: -4,
  ILLEGAL_ARGUMENTS: -5,
  INTERRUPTED: -6,
  UNFINALIZED_UPGRADE: -7,
} as const;
export type BalancerExitStatusName = keyof typeof ExitStatus;

/** The exit code of the process for a status. */
export function balancerExitCodeOf(status: BalancerExitStatusName): number {
  return ExitStatus[status] & 0xff;
}
