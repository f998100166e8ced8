import type { Clock, Random } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import { type DoctorFinding, inconclusiveFinding } from '../../contract/index.js';

/** The timeout of a probe. It is longer than a failover, and longer than a namenode holds a call without a leader. */
const PROBE_TIMEOUT_MS = 15_000;
const SAMPLE_SIZE = 20;

/** The datanodes to check: all of them, or a random sample in a large cluster. */
export function pickDatanodesToProbe<T>(datanodes: readonly T[], random: Random): T[] {
  return datanodes
    .map((datanode) => ({ datanode, order: random.uint32() }))
    .sort((a, b) => a.order - b.order)
    .slice(0, SAMPLE_SIZE)
    .map(({ datanode }) => datanode);
}

/** The result of a probe. Throws SocketTimeoutException if it takes too long. Then the caller closes its client. */
export function withProbeTimeout<T>(probe: Promise<T>, clock: Clock): Promise<T> {
  return new Promise((resolve, reject) => {
    const timeout = failure('SocketTimeoutException', `no response within ${PROBE_TIMEOUT_MS / 1000} s`);
    const timer = clock.setTimer(PROBE_TIMEOUT_MS, () => reject(new FailureError(timeout)));
    void probe.then(resolve, reject).finally(() => timer.cancel());
  });
}

/** The time limit of a check, and the words of its finding if it fails. */
interface AdminCheck {
  readonly timeoutMs: number;
  /** A sentence without its end, such as "The releases were not checked". */
  readonly notChecked: string;
  readonly next: string;
}

/**
 * The findings of `check`, or an inconclusive one if it throws FailureError. Closes `admin` afterwards, or at the
 * timeout, which ends the calls that still wait.
 */
export async function runAdminCheck(
  admin: { close(): void },
  clock: Clock,
  { timeoutMs, notChecked, next }: AdminCheck,
  check: () => Promise<readonly DoctorFinding[]>,
): Promise<readonly DoctorFinding[]> {
  let timeout: string | undefined;
  const timer = clock.setTimer(timeoutMs, () => {
    timeout = `no response within ${timeoutMs / 1000} s.`;
    admin.close();
  });
  try {
    return await check();
  } catch (error) {
    if (!(error instanceof FailureError)) throw error;
    return [inconclusiveFinding(`${notChecked}: ${timeout ?? errorFirstLine(error)}`, next)];
  } finally {
    timer.cancel();
    admin.close();
  }
}

/** The message of an error as the end of a sentence. */
export function errorFirstLine({ message }: Error): string {
  return `${message.split('\n')[0]?.replace(/\.$/, '')}.`;
}
