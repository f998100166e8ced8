import { Failure, FailureError } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import type { CommitBlockSynchronizationRequestProto, RecoveringBlockProto } from '@rfs/protocol/messages';
import { callAsync, protocols } from '@rfs/protocol/rpc';
import { LocalPeer, RemotePeer, recoverBlock } from '../recovery/index.js';
import type { IssuerLookup } from '../reports/index.js';
import type { ReplicaStore } from '../store/index.js';

export interface RecoverySettings {
  readonly datanodeUuid: string;
  readonly remote: ConstructorParameters<typeof RemotePeer>[1];
  readonly log: Logger;
}

/**
 * Recovers blocks for which this datanode is the primary. It uses RPC for the other datanodes and direct calls for
 * itself.
 */
export function recoverWith(settings: RecoverySettings) {
  const { datanodeUuid, remote, log } = settings;
  const commit = async (findIssuer: IssuerLookup, request: CommitBlockSynchronizationRequestProto): Promise<void> => {
    const caller = findIssuer();
    if (caller === undefined) throw new Error('no namenode is active');
    const response = await callAsync(caller, protocols.datanode, 'commitBlockSynchronization', request);
    if (response instanceof Failure) throw new FailureError(response);
  };
  return (command: RecoveringBlockProto, store: ReplicaStore, findIssuer: IssuerLookup): Promise<void> => {
    const local = new LocalPeer(store);
    return recoverBlock(command, {
      log,
      peerFor: (id) => (id.datanodeUuid === datanodeUuid ? local : new RemotePeer(id, remote)),
      commit: (request) => commit(findIssuer, request),
    });
  };
}
