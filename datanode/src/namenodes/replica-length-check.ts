import type { Clock } from '@rfs/base/env';
import { isFailure } from '@rfs/base/failure';
import type { RfsCheckReplicaLengthRequestProto } from '@rfs/protocol/messages';
import { callAsync, protocols, type RpcCaller } from '@rfs/protocol/rpc';

/** A reader waits meanwhile, and can ask another datanode. */
const TIMEOUT_MS = 2000;

/**
 * Asks all namenodes whether no other datanode has more bytes than a replica from before this datanode's restart
 * (docs/contributing/datanode.md#lease-recovery). One confirmation suffices. Apache's namenode cannot check it, so
 * its datanodes trust their replicas.
 */
export function isLongestReplica(
  clock: Clock,
  namenodes: readonly RpcCaller[],
  request: RfsCheckReplicaLengthRequestProto,
): Promise<boolean> {
  return new Promise((resolve) => {
    const timeout = clock.setTimer(TIMEOUT_MS, () => resolve(false));
    const responses = namenodes.map(async (caller) => {
      const response = await callAsync(caller, protocols.datanode, 'rfsCheckReplicaLength', request);
      if (isFailure(response) ? response.code === 'RpcNoSuchMethodException' : response.isLongest) resolve(true);
    });
    void Promise.all(responses).then(() => {
      timeout.cancel();
      resolve(false);
    });
  });
}
