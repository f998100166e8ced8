import { usedDataUnits } from '@rfs/protocol/erasure-coding';
import type { BlockECReconstructionInfoProto } from '@rfs/protocol/messages';
import { SIM_POLICY, unitsOf, unitText } from '../model/model-groups.js';
import type { SimDatanode, World } from '../world/types.js';
import type { BlockName } from './replica.js';
import { call } from './rpc.js';

const TIMEOUT_MS = 2000;

/**
 * Reads the sources of an order, and sends the decoded internal blocks if enough have answered. Like Apache's
 * datanodes, it gives the targets the lowest internal blocks that are neither live nor excluded
 * (StripedWriter.initTargetIndices).
 */
export function decodeUnits(
  world: World,
  worker: SimDatanode,
  order: BlockECReconstructionInfoProto,
  send: (unit: BlockName, text: string, to: SimDatanode) => void,
): void {
  const { block, liveBlockIndices, excludeReconstructedIndices, sourceDnInfos, targetDnInfos } = order;
  const { blockId, generationStamp: stamp, numBytes = 0 } = block;
  const units = unitsOf(blockId, numBytes);
  const lost = units
    .filter(({ index }) => !liveBlockIndices.includes(index) && !excludeReconstructedIndices?.includes(index))
    .slice(0, targetDnInfos.datanodes.length);
  let unread = usedDataUnits(SIM_POLICY, numBytes);
  const decode = (): void => {
    const texts = lost.map(({ id, lengthBytes }) => unitText(id, lengthBytes));
    world.bugHooks.decoded?.(texts);
    for (const [i, { id }] of lost.entries()) {
      world.groupChecker.decoded();
      send({ id, stamp }, texts[i]!, world.datanodeAt(targetDnInfos.datanodes[i]!.id));
    }
  };
  for (const [i, source] of sourceDnInfos.datanodes.entries()) {
    const { id, lengthBytes } = units.find(({ index }) => index === liveBlockIndices[i])!;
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
