import { type Clock, PeriodicTask } from '@rfs/base/env';
import { isFailure } from '@rfs/base/failure';
import { HAServiceStateProto } from '@rfs/protocol/messages';
import {
  type LivenessProbe,
  protocols,
  type RpcCallback,
  type RpcCaller,
  type UnresponsiveConnection,
} from '@rfs/protocol/rpc';

/** A namenode with pending calls gets a liveness probe after being silent for this long. */
const SILENCE_MS = 250;
/** While a namenode is unresponsive, the others are queried at this interval for whether they are the leader. */
const CHECK_MS = 50;
/** The unresponsive namenode has at least this long for its liveness probe. */
const MIN_RESPONSE_MS = 200;

/**
 * Detects a hung namenode. The client fails over as soon as another namenode reports that it is the leader, and
 * otherwise after `timeoutMs`.
 * @param others returns the other namenodes of the group
 * @param found called with the leader, before the connection to the unresponsive namenode is closed
 */
export function createNamenodeLivenessProbe<Other extends RpcCaller>(
  clock: Clock,
  timeoutMs: number,
  others: () => readonly Other[],
  found: (leader: Other) => void,
): LivenessProbe {
  const silenceMs = Math.min(SILENCE_MS, timeoutMs / 2);
  const probe = (unresponsive: UnresponsiveConnection, done: RpcCallback<unknown>, timeoutMs: number): void => {
    const requestedMs = clock.monotonicMs();
    const requested = new Set<Other>();
    let isOver = false;
    const isUnresponsive = (): boolean => !isOver && unresponsive.lastReceivedMs < requestedMs;
    const check = new PeriodicTask(clock, CHECK_MS, () => {
      if (!isUnresponsive()) return;
      for (const other of others()) {
        if (requested.has(other)) continue;
        requested.add(other);
        queryRole(other, timeoutMs, (response) => {
          requested.delete(other);
          const leads = !isFailure(response) && response.state === HAServiceStateProto.ACTIVE;
          if (!leads || !isUnresponsive() || clock.monotonicMs() - requestedMs < MIN_RESPONSE_MS) return;
          found(other);
          unresponsive.close();
        });
      }
    }).start();
    queryRole(unresponsive, timeoutMs, (response, stateId) => {
      isOver = true;
      check.stop();
      done(response, stateId);
    });
  };
  return { silenceMs, responseMs: timeoutMs - silenceMs, probe };
}

function queryRole(namenode: RpcCaller, timeoutMs: number, done: RpcCallback<{ state: HAServiceStateProto }>): void {
  namenode.call(protocols.client, 'getHAServiceState', {}, done, { timeoutMs, isStateless: true, isProbe: true });
}
