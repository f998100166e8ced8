import { countNonEmptyDataBlocks } from '@rfs/protocol/erasure-coding';
import type { BlockECReconstructionInfoProto } from '@rfs/protocol/messages';
import { expectedInternalBlockContent, internalBlocksOf, SIM_EC_POLICY } from '../model/model-block-groups.js';
import type { SimDatanode, SimWorld } from '../world/types.js';
import type { ReplicaCopy } from './replica.js';
import { simulateRpcCall } from './rpc.js';

const TIMEOUT_MS = 2000;

/**
 * Reads the sources of a command, and returns the decoded internal blocks; none if too few respond. Like Apache's
 * datanodes, it gives the targets the lowest internal blocks that are neither live nor excluded
 * (StripedWriter.initTargetIndices).
 */
export function decodeInternalBlocks(
  world: SimWorld,
  worker: SimDatanode,
  command: BlockECReconstructionInfoProto,
  done: (copies: ReplicaCopy[]) => void,
): void {
  const { block, liveBlockIndices, excludeReconstructedIndices, sourceDnInfos, targetDnInfos } = command;
  const { blockId, generationStamp: stamp, numBytes = 0 } = block;
  const internalBlocks = internalBlocksOf(blockId, numBytes);
  const lost = internalBlocks
    .filter(({ index }) => !liveBlockIndices.includes(index) && !excludeReconstructedIndices?.includes(index))
    .slice(0, targetDnInfos.datanodes.length);
  let unread = countNonEmptyDataBlocks(SIM_EC_POLICY, numBytes);
  let waiting = sourceDnInfos.datanodes.length;
  const decode = (): void => {
    const texts = lost.map(({ id, lengthBytes }) => expectedInternalBlockContent(id, lengthBytes));
    world.bugHooks.decoded?.(texts);
    done(
      lost.map(({ id }, i) => {
        world.groupChecker.decoded();
        return { block: { id, stamp }, text: texts[i]!, target: targetDnInfos.datanodes[i]!.id };
      }),
    );
  };
  for (const [i, source] of sourceDnInfos.datanodes.entries()) {
    const { id, lengthBytes } = internalBlocks.find(({ index }) => index === liveBlockIndices[i])!;
    const node = world.datanodeAt(source.id);
    simulateRpcCall<string>(
      world,
      { endpoint: worker.endpoint, process: worker.process! },
      node.endpoint,
      TIMEOUT_MS,
      (back) =>
        node.serve<string | undefined>(worker.endpoint, ({ work }) => work.read({ id, stamp }, lengthBytes), back),
      (text) => {
        if (text !== undefined && node.copyFault !== 'unreadable' && --unread === 0) decode();
        if (--waiting === 0 && unread > 0) done([]);
      },
    );
  }
}
