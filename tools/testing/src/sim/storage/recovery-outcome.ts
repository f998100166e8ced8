import { maxOf } from '@rfs/base/collections';
import type { BlockId } from '@rfs/base/ids';
import {
  countRecoverableStripes,
  internalBlockBytes,
  internalBlockId,
  MISSING_DATANODE_PLACEHOLDER,
  requiredDatanodeCount,
} from '@rfs/protocol/erasure-coding';
import type { CommitBlockSynchronizationRequestProto, RecoveringBlockProto } from '@rfs/protocol/messages';
import { SIM_EC_POLICY, STRIPE_BYTES } from '../model/model-block-groups.js';
import type { SimDatanode, SimWorld } from '../world/types.js';

/**
 * Gives the current replicas within the primary's reach the stamp of a recovery, in one step. Any of them will do, because
 * this model loses no acknowledged bytes. The product's recovery runs in `sim/data-path`.
 * @returns the call that tells the namenode; undefined if too few replicas are within reach
 */
export function recoverAtOnce(
  world: SimWorld,
  primary: SimDatanode,
  { block: { b, locs }, newGenStamp, truncateBlock, blockIndices }: RecoveringBlockProto,
): CommitBlockSynchronizationRequestProto | undefined {
  const places = locs.map(({ id }, at) => {
    const [node, index] = [world.datanodeAt(id), blockIndices?.[at] ?? 0];
    const blockId = internalBlockId(b.blockId as BlockId, index);
    const { stamp = b.generationStamp, text = '' } = node.replicas.get(blockId) ?? {};
    const newId = truncateBlock?.blockId ?? blockId;
    const isSuperseded = (node.replicas.get(newId)?.stamp ?? 0) >= newGenStamp;
    const answers = node.answers(primary.endpoint) && stamp >= b.generationStamp && !isSuperseded;
    return { node, index, blockId, newId, text, lengthBytes: text.length, answers };
  });
  const found = places.filter(({ answers, lengthBytes }) => answers && lengthBytes > 0);
  const silent = places.filter(({ answers }) => !answers).length;
  const needed = blockIndices === undefined ? 1 : SIM_EC_POLICY.dataUnits;
  if (found.length < needed && found.length + silent >= needed) return undefined;
  const newLength =
    blockIndices === undefined
      ? (truncateBlock?.numBytes ?? maxOf([0, ...found.map(({ lengthBytes }) => lengthBytes)]))
      : countRecoverableStripes(SIM_EC_POLICY, found, b.numBytes ?? 0) * STRIPE_BYTES;
  const keptBytes = blockIndices === undefined ? newLength : internalBlockBytes(SIM_EC_POLICY, newLength, 0);
  const kept = found.filter(({ lengthBytes }) => keptBytes > 0 && lengthBytes >= keptBytes);
  if (kept.length > 0 && kept.length < needed) return undefined;
  for (const { node, newId, text } of kept)
    node.store(newId, { stamp: newGenStamp, text: text.slice(0, keptBytes), state: 'FINALIZED' });
  const nodes = blockIndices === undefined || kept.length === 0 ? kept.map(({ node }) => node) : byBlockIndex(kept);
  const { ids: newTaragets, storages: newTargetStorages } = describeTargets(nodes);
  const deleteBlock = kept.length === 0;
  return { block: b, newGenStamp, newLength, closeFile: true, deleteBlock, newTaragets, newTargetStorages };
}

/** The datanode of each internal block of a group; undefined where it has none. */
export function byBlockIndex(places: readonly { node: SimDatanode; index: number }[]): (SimDatanode | undefined)[] {
  const length = requiredDatanodeCount(SIM_EC_POLICY);
  return Array.from({ length }, (_, at) => places.find(({ index }) => index === at)?.node);
}

/** The datanodes and their storages, as calls name them. */
export function describeTargets(nodes: readonly (SimDatanode | undefined)[]) {
  return {
    ids: nodes.map((node) => node?.id ?? MISSING_DATANODE_PLACEHOLDER),
    storages: nodes.map((node) => node?.volume.storageId ?? ''),
  };
}
