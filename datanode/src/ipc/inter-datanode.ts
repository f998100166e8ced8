import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { type ProtocolTable, protocols, type RpcHandlers } from '@rfs/protocol/rpc';
import { replicaStateToProto } from '../reports/index.js';
import { initReplicaRecovery, updateReplicaUnderRecovery } from '../store/index.js';
import { blockFromProto, checkBlockIdAndStamps } from '../transfer/index.js';
import { restrictToPrivilegedUsers } from './authorization.js';
import type { IpcDeps } from './dependencies.js';
import { requireReplicaStore, respondWithResult } from './respond.js';

/** The calls that the primary datanode of a block recovery makes to the others (InterDatanodeProtocol). */
export function addInterDatanodeProtocol(table: ProtocolTable, node: IpcDeps): void {
  const handlers: RpcHandlers<typeof protocols.interDatanode.methods> = {
    initReplicaRecovery: (call, { block: command }) =>
      void respondWithResult(call, async () => {
        const block = blockFromProto(command.block.b);
        checkBlockIdAndStamps(block, command.newGenStamp);
        const found = await initReplicaRecovery(
          requireReplicaStore(node),
          block,
          command.newGenStamp,
          command.rfsLacksReplicas,
        );
        if (found === null) return { replicaFound: false };
        return {
          replicaFound: true,
          state: replicaStateToProto(found.originalState),
          block: { blockId: found.blockId, genStamp: found.generationStamp, numBytes: found.lengthBytes },
          rfsIntactBytes: found.intactBytes,
        };
      }),
    updateReplicaUnderRecovery: (call, { block, recoveryId, newLength, newBlockId = 0 }) =>
      void respondWithResult(call, async () => {
        checkBlockIdAndStamps(blockFromProto({ ...block, blockId: newBlockId }), recoveryId);
        const volume = await updateReplicaUnderRecovery(
          requireReplicaStore(node),
          blockFromProto(block),
          recoveryId as GenerationStamp,
          newBlockId as BlockId,
          newLength,
        );
        return { storageUuid: volume.storageId };
      }),
  };
  table.add(protocols.interDatanode, restrictToPrivilegedUsers(node.datanodes, handlers));
}
