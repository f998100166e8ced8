import { type Address, formatAddress } from '@rfs/base/address';
import type { Clock } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import { openClient } from '@rfs/client/environment';
import {
  adviceFinding,
  type DoctorFinding,
  errorFinding,
  inconclusiveFinding,
  okFinding,
} from '../../../contract/index.js';
import type { ClientConfig } from '../../../hadoop/index.js';
import { errorFirstLine, withProbeTimeout } from '../probes.js';

/**
 * The latency from which a change counts as slow. On a local network a change takes a few ms, but the first call also
 * connects and logs in.
 */
const SLOW_MS = 250;

/**
 * Sends a change through each namenode. It is `mkdirs /`, which any user may make, goes through the Raft log, and has
 * no effect.
 * @param namenodes the RPC addresses of those that respond
 */
export function probeNamespaceWrites(
  namenodes: readonly Address[],
  login: ClientConfig,
  clock: Clock,
): Promise<DoctorFinding[]> {
  return Promise.all(namenodes.map((address) => checkChange(address, login, clock)));
}

async function checkChange(address: Address, login: ClientConfig, clock: Clock): Promise<DoctorFinding> {
  const subject = `A write through the namenode at ${formatAddress(address)}`;
  const client = openClient(login, { namenodes: [address], clock });
  const change = async (): Promise<number> => {
    const startMs = clock.monotonicMs();
    await client.mkdirs('/');
    return Math.round(clock.monotonicMs() - startMs);
  };
  const next = "Check that namenode's log, and the network and firewalls between it and the active namenode.";
  try {
    const ms = Math.min(await withProbeTimeout(change(), clock), await withProbeTimeout(change(), clock));
    if (ms < SLOW_MS) return okFinding(`${subject} took ${ms} ms.`);
    return adviceFinding(
      `${subject} took ${ms} ms.`,
      'Check the round-trip time from that namenode to this machine and to the active namenode, and the disks of both namenodes.',
    );
  } catch (error) {
    if (!(error instanceof FailureError)) throw error;
    const isRefused = ['SafeModeException', 'AccessControlException'].includes(error.failure.code);
    return isRefused
      ? inconclusiveFinding(`${subject} was refused: ${errorFirstLine(error)}`)
      : errorFinding(`${subject} failed: ${errorFirstLine(error)}`, next);
  } finally {
    client.close();
  }
}
