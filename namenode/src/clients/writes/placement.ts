import type { Clock } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import type { BlockId } from '@rfs/base/ids';
import { isStriped, requiredDatanodeCount } from '@rfs/protocol/erasure-coding';
import { failure } from '@rfs/protocol/exceptions';
import { AddBlockFlagProto as AddBlockFlag, type DatanodeInfoProto, storageTypeName } from '@rfs/protocol/messages';
import type { BlockManager, Datanode, DatanodeStorageInfo, PlacementRequest } from '../../blocks/index.js';
import { type FileForWriting, type StateMachine, StoredBlockState, storagePolicyById } from '../../namespace/index.js';
import type { ClientCallConfig } from '../config.js';
import { excludedDatanodes } from './block-command-inputs.js';
import { favoredDatanodes } from './favored-datanodes.js';
import { currentNewBlockExclusions } from './returning-datanodes.js';

export interface PlacementDeps {
  readonly machine: StateMachine;
  readonly blocks: BlockManager;
  readonly clock: Clock;
  readonly config: ClientCallConfig;
}

/** A client's hints for the placement of a new block. */
export interface PlacementHints {
  readonly excludeNodes: readonly DatanodeInfoProto[];
  readonly favoredNodes: readonly string[];
  readonly flags: readonly number[];
}

/**
 * Chooses storages for a new block of the file, in pipeline order. Refuses when there are too few
 * (BlockManager.chooseTarget4NewBlock).
 * @param dropped these are taken only if there are too few others, and a silent one only if the call would fail without it
 */
export function chooseTargetsForNewBlock(
  deps: PlacementDeps,
  path: string,
  file: FileForWriting,
  blockId: BlockId,
  hints: PlacementHints,
  dropped: readonly Datanode[] = [],
): DatanodeStorageInfo[] | Failure {
  const { blocks, clock } = deps;
  const excluded = excludedDatanodes(blocks, hints.excludeNodes);
  const request: PlacementRequest = {
    blockId,
    replicas: requiredDatanodeCount(file.redundancy),
    striped: isStriped(file.redundancy),
    writer: hints.flags.includes(AddBlockFlag.IGNORE_CLIENT_LOCALITY)
      ? undefined
      : blocks.clients.locate(file.clientMachine, 'write'),
    chosen: [],
    excluded,
    favored: favoredDatanodes(deps.blocks, hints.favoredNodes),
    blockSizeBytes: file.blockSizeBytes,
    policy: storagePolicyById(file.storagePolicy, deps.config.defaultStoragePolicy),
    newBlock: true,
    avoidLocalNode: hints.flags.includes(AddBlockFlag.NO_LOCAL_WRITE),
    // HDFS's clients have an option to avoid the local rack, but their protocol cannot send it.
    avoidLocalRack: false,
  };
  const { redundancy } = file;
  const least = isStriped(redundancy) ? redundancy.dataUnits : deps.machine.limits.minReplication;
  const chooseWithout = (...lists: (readonly Datanode[])[]): DatanodeStorageInfo[] =>
    blocks.chooseTargets({ ...request, excluded: lists.flat() }, clock.monotonicMs());
  let targets =
    dropped.length === 0 ? blocks.chooseTargets(request, clock.monotonicMs()) : chooseWithout(excluded, dropped);
  // After an abandoned block, the last one is committed. Then all exclusions hold, because a writer has few attempts.
  const mayForgive = excluded.length > 0 && file.last?.state === StoredBlockState.UNDER_CONSTRUCTION;
  if (targets.length < request.replicas && (mayForgive || dropped.length > 0)) {
    const current = mayForgive
      ? excludedDatanodes(blocks, currentNewBlockExclusions(deps, hints.excludeNodes))
      : excluded;
    const silent = dropped.filter(({ isSilent }) => isSilent);
    targets = chooseWithout(current, silent);
    if (targets.length < least && silent.length > 0) targets = chooseWithout(current);
  }
  if (targets.length >= least) return targets;
  const live = blocks.datanodes.liveCount;
  const excludedText = excluded.length === 0 ? 'no' : String(excluded.length);
  const nodes = isStriped(redundancy) ? `required nodes for ${redundancy.name}` : 'minReplication nodes';
  return failure(
    'IOException',
    `File ${path} could only be written to ${targets.length} of the ${least} ${nodes}. ` +
      `There are ${live} datanode(s) running and ${excludedText} node(s) are excluded in this operation.` +
      // HDFS's message ends here, without giving the cause.
      (excluded.length === 0 ? '' : ' The client excludes those that it could not write to.') +
      explainStorages(blocks, request) +
      (isStriped(redundancy) && live < least
        ? ' Add datanodes, or set a policy with fewer internal blocks (rfs ec).'
        : ''),
  );
}

/** Sentences about the datanodes in service that are not excluded, and have no storage of the policy's types with space. */
function explainStorages({ topology }: BlockManager, { policy, blockSizeBytes, excluded }: PlacementRequest): string {
  const types = [...new Set([...policy.types, ...policy.creationFallbacks])];
  const skipped = new Set(excluded);
  let unsuitable = 0;
  let full = 0;
  for (const datanode of topology.datanodes) {
    if (!datanode.inService || skipped.has(datanode)) continue;
    const has = (bytes: number): boolean =>
      datanode.storages.some((storage) => types.includes(storage.type) && storage.accepts(storage.type, bytes));
    if (!has(0)) unsuitable++;
    else if (!has(blockSizeBytes)) full++;
  }
  const names = types.map(storageTypeName).join(' or ');
  return (
    (unsuitable === 0
      ? ''
      : ` ${unsuitable} datanode(s) have no working storage of type ${names}, which the storage policy ${policy.name} needs.` +
        ' Add such a storage, or set another policy (rfs storagepolicies).') +
    (full === 0 ? '' : ` ${full} datanode(s) have no space for one more block.`)
  );
}

/**
 * Chooses storages for a pipeline that has lost datanodes: the remaining ones first, then the new ones
 * (getAdditionalDatanode).
 */
export function chooseAdditionalPipelineTargets(
  deps: PlacementDeps,
  file: FileForWriting,
  blockId: BlockId,
  existing: readonly DatanodeStorageInfo[],
  excluded: readonly Datanode[],
  count: number,
): DatanodeStorageInfo[] {
  const { blocks, clock } = deps;
  const machine = file.clientMachine;
  const request: PlacementRequest = {
    blockId,
    writer: machine === '' ? undefined : blocks.clients.locate(machine, 'write'),
    replicas: count,
    chosen: existing,
    // HDFS fails the writer instead. The block is spread over the racks when it is complete.
    mayExceedRackLimit: true,
    excluded,
    favored: [],
    blockSizeBytes: file.blockSizeBytes,
    policy: storagePolicyById(file.storagePolicy, deps.config.defaultStoragePolicy),
    newBlock: true,
    avoidLocalNode: false,
    avoidLocalRack: false,
  };
  return [...existing, ...blocks.chooseTargets(request, clock.monotonicMs()).slice(0, count)];
}
