import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import {
  type RecoveryMember,
  type RecoveryResponse,
  recoveryCandidatesOf,
  recoveryProcedureOf,
} from '@rfs/datanode/recovery';
import type { CommitBlockSynchronizationRequestProto, RecoveringBlockProto } from '@rfs/protocol/messages';
import type { SimDatanode, SimWorld } from '../world/types.js';

/**
 * Carries out the product's decision for a recovery command, in one step, on the datanodes within the primary's reach.
 * @returns the call that tells the namenode; undefined if the recovery fails
 */
export function recoverAtOnce(
  world: SimWorld,
  primary: SimDatanode,
  command: RecoveringBlockProto,
): CommitBlockSynchronizationRequestProto | undefined {
  const { newGenStamp: stamp } = command;
  const { members, decide } = recoveryProcedureOf(command);
  const responses = members.map((member) => responseOf(world.datanodeAt(member.id), primary, member));
  const decision = decide(recoveryCandidatesOf(members, responses));
  if (decision instanceof Error) return undefined;
  const updated = decision.updates.flatMap(({ member, info, newBlockId, newBytes }) => {
    const node = world.datanodeAt(member.id);
    if ((node.replicas.get(newBlockId)?.stamp ?? 0) >= stamp) return [];
    node.store(newBlockId, {
      stamp,
      text: node.replicas.get(info.blockId)!.text.slice(0, newBytes),
      state: 'FINALIZED',
    });
    return [{ member, info, storageId: node.volume.storageId }];
  });
  const result = decision.resultOf(updated);
  return result instanceof Error ? undefined : result;
}

function responseOf(node: SimDatanode, primary: SimDatanode, { command }: RecoveryMember): RecoveryResponse {
  const { blockId, generationStamp } = command.block.b;
  const replica = node.replicas.get(blockId);
  if (!node.answers(primary.endpoint)) return 'failed';
  if (replica === undefined) return null;
  if (replica.stamp < generationStamp) return 'stale';
  if (replica.stamp >= command.newGenStamp) return 'failed';
  return {
    blockId: blockId as BlockId,
    generationStamp: replica.stamp as GenerationStamp,
    lengthBytes: replica.text.length,
    originalState: replica.state,
  };
}
