import { type Address, formatAddress } from '@rfs/base/address';
import type { Clock } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import { openClient } from '@rfs/client/environment';
import { advice, type Finding, failed, fine, unknown } from '../../contract/index.js';
import type { ClientConfig } from '../../hadoop/index.js';
import { firstLine, withinLimit } from './probes.js';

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
export function checkChanges(namenodes: readonly Address[], login: ClientConfig, clock: Clock): Promise<Finding[]> {
  return Promise.all(namenodes.map((address) => checkChange(address, login, clock)));
}

async function checkChange(address: Address, login: ClientConfig, clock: Clock): Promise<Finding> {
  const subject = `A write through the namenode at ${formatAddress(address)}`;
  const client = openClient(login, { namenodes: [address], clock });
  const change = async (): Promise<number> => {
    const startMs = clock.monotonicMs();
    await client.mkdirs('/');
    return Math.round(clock.monotonicMs() - startMs);
  };
  const next = "Check that namenode's log, and the network and firewalls between it and the active namenode.";
  try {
    const ms = Math.min(await withinLimit(change(), clock), await withinLimit(change(), clock));
    if (ms < SLOW_MS) return fine(`${subject} took ${ms} ms.`);
    return advice(
      `${subject} took ${ms} ms.`,
      'Check the round-trip time from that namenode to this machine and to the active namenode, and the disks of both namenodes.',
    );
  } catch (error) {
    if (!(error instanceof FailureError)) throw error;
    const isRefused = ['SafeModeException', 'AccessControlException'].includes(error.failure.code);
    return isRefused
      ? unknown(`${subject} was refused: ${firstLine(error)}`)
      : failed(`${subject} failed: ${firstLine(error)}`, next);
  } finally {
    client.close();
  }
}
