import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { type Handlers, type ProtocolTable, protocols } from '@rfs/protocol/rpc';
import { stateToProto } from '../reports/index.js';
import { initReplicaRecovery, updateReplicaUnderRecovery } from '../store/index.js';
import { blockFromProto } from '../transfer/index.js';
import { privileged } from './guard.js';
import type { IpcNode } from './ipc-node.js';
import { readyStore, respond } from './respond.js';

/** The calls that the primary datanode of a block recovery makes to the others (InterDatanodeProtocol). */
export function addInterDatanodeProtocol(table: ProtocolTable, node: IpcNode): void {
  const handlers: Handlers<typeof protocols.interDatanode.methods> = {
    initReplicaRecovery: (call, { block: command }) =>
      void respond(call, async () => {
        const found = await initReplicaRecovery(readyStore(node), blockFromProto(command.block.b), command.newGenStamp);
        if (found === null) return { replicaFound: false };
        return {
          replicaFound: true,
          state: stateToProto(found.originalState),
          block: { blockId: found.blockId, genStamp: found.generationStamp, numBytes: found.lengthBytes },
        };
      }),
    updateReplicaUnderRecovery: (call, { block, recoveryId, newLength, newBlockId }) =>
      void respond(call, async () => {
        const volume = await updateReplicaUnderRecovery(
          readyStore(node),
          blockFromProto(block),
          recoveryId as GenerationStamp,
          (newBlockId ?? 0) as BlockId,
          newLength,
        );
        return { storageUuid: volume.storageId };
      }),
  };
  table.add(protocols.interDatanode, privileged(node.datanodes, handlers));
}
