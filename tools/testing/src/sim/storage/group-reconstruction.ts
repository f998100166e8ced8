import { usedDataBlocks } from '@rfs/protocol/erasure-coding';
import type { BlockECReconstructionInfoProto } from '@rfs/protocol/messages';
import { internalBlocksOf, internalBlockText, SIM_POLICY } from '../model/model-groups.js';
import type { SimDatanode, World } from '../world/types.js';
import type { BlockName } from './replica.js';
import { call } from './rpc.js';

const TIMEOUT_MS = 2000;

/**
 * Reads the sources of an order, and sends the decoded internal blocks if enough have answered. Like Apache's
 * datanodes, it gives the targets the lowest internal blocks that are neither live nor excluded
 * (StripedWriter.initTargetIndices).
 */
export function decodeInternalBlocks(
  world: World,
  worker: SimDatanode,
  command: BlockECReconstructionInfoProto,
  send: (blockIndex: BlockName, text: string, to: SimDatanode) => void,
): void {
  const { block, liveBlockIndices, excludeReconstructedIndices, sourceDnInfos, targetDnInfos } = command;
  const { blockId, generationStamp: stamp, numBytes = 0 } = block;
  const internalBlocks = internalBlocksOf(blockId, numBytes);
  const lost = internalBlocks
    .filter(({ index }) => !liveBlockIndices.includes(index) && !excludeReconstructedIndices?.includes(index))
    .slice(0, targetDnInfos.datanodes.length);
  let unread = usedDataBlocks(SIM_POLICY, numBytes);
  const decode = (): void => {
    const texts = lost.map(({ id, lengthBytes }) => internalBlockText(id, lengthBytes));
    world.bugHooks.decoded?.(texts);
    for (const [i, { id }] of lost.entries()) {
      world.groupChecker.decoded();
      send({ id, stamp }, texts[i]!, world.datanodeAt(targetDnInfos.datanodes[i]!.id));
    }
  };
  for (const [i, source] of sourceDnInfos.datanodes.entries()) {
    const { id, lengthBytes } = internalBlocks.find(({ index }) => index === liveBlockIndices[i])!;
    const node = world.datanodeAt(source.id);
    call<string>(
      world,
      { endpoint: worker.endpoint, process: worker.process! },
      node.endpoint,
      TIMEOUT_MS,
      (back) =>
        node.serve<string | undefined>(worker.endpoint, ({ work }) => work.read({ id, stamp }, lengthBytes), back),
      (text) => {
        if (text !== undefined && --unread === 0) decode();
      },
    );
  }
}
