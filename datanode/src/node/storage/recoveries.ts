import { Failure, FailureError } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import type { CommitBlockSynchronizationRequestProto, RecoveringBlockProto } from '@rfs/protocol/messages';
import { callAsync, protocols } from '@rfs/protocol/rpc';
import type { IssuingNamenodeLookup } from '../../commands/index.js';
import { LocalRecoveryPeer, RemoteRecoveryPeer, recoverBlock } from '../../recovery/index.js';
import type { ReplicaStore } from '../../store/index.js';

export interface RecoverySettings {
  readonly datanodeUuid: string;
  readonly remote: ConstructorParameters<typeof RemoteRecoveryPeer>[1];
  readonly log: Logger;
  readonly isSilent: (datanodeUuid: string) => boolean;
}

/**
 * Recovers blocks for which this datanode is the primary. It uses RPC for the other datanodes and direct calls for
 * itself.
 */
export function createBlockRecoveryHandler(settings: RecoverySettings) {
  const { datanodeUuid, remote, log, isSilent } = settings;
  const commit = async (
    findIssuer: IssuingNamenodeLookup,
    request: CommitBlockSynchronizationRequestProto,
  ): Promise<void> => {
    const caller = findIssuer();
    if (caller === undefined) throw new Error('no namenode is active');
    const response = await callAsync(caller, protocols.datanode, 'commitBlockSynchronization', request);
    if (response instanceof Failure) throw new FailureError(response);
  };
  return (command: RecoveringBlockProto, store: ReplicaStore, findIssuer: IssuingNamenodeLookup): Promise<void> => {
    const local = new LocalRecoveryPeer(store);
    return recoverBlock(command, {
      log,
      clock: remote.clock,
      isSilent,
      peerFor: (id) => (id.datanodeUuid === datanodeUuid ? local : new RemoteRecoveryPeer(id, remote)),
      commit: (request) => commit(findIssuer, request),
    });
  };
}
