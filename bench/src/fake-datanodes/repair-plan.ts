import type { BlockId } from '@rfs/base/ids';
import type { RepairTask } from '@rfs/datanode/commands';
import {
  ecPolicyFromProto,
  internalBlockBytes,
  internalBlockId,
  requiredDatanodeCount,
} from '@rfs/protocol/erasure-coding';
import type { BlockECReconstructionInfoProto, BlockProto, DatanodeInfoProto } from '@rfs/protocol/messages';
import type { FakeDatanode } from './fake-datanode.js';
import type { RepairNetworkFlow } from './network.js';

/** The traffic of a repair task, and the replicas that it creates. A plan without streams fails. */
interface RepairPlan extends Pick<RepairNetworkFlow, 'streams' | 'bytes' | 'isDivided'> {
  readonly replicas: readonly (readonly [FakeDatanode, BlockProto])[];
}

type Lookup = (info: DatanodeInfoProto) => FakeDatanode;

/** What a real datanode would do for a task. Undefined for a parity check, which is not modelled. */
export function planFakeDatanodeRepair(
  worker: FakeDatanode,
  { kind, command }: RepairTask,
  find: Lookup,
): RepairPlan | undefined {
  if (kind === 'reconstruct') return planReconstruction(worker, command, find);
  const { blockId, generationStamp: genStamp, numBytes: bytes = 0 } = command.block;
  const block = { blockId, genStamp, numBytes: bytes };
  if (kind === 'pull') {
    const sources = command.sources.datanodes.map(find).filter(isUp);
    return {
      streams: sources.map(({ link }) => [link, worker.link]),
      bytes,
      isDivided: true,
      replicas: [[worker, block]],
    };
  }
  // A pipeline ends before its first datanode that is down.
  const targets = command.targets.map(find).filter((_, at, all) => all.slice(0, at + 1).every(isUp));
  return {
    streams: targets.map(({ link }, at) => [(targets[at - 1] ?? worker).link, link]),
    bytes,
    isDivided: false,
    replicas: targets.map((target) => [target, block]),
  };
}

function planReconstruction(
  worker: FakeDatanode,
  command: BlockECReconstructionInfoProto,
  find: Lookup,
): RepairPlan | undefined {
  const targets = command.targetDnInfos.datanodes.map(find);
  if (targets.length === 0) return undefined;
  const policy = ecPolicyFromProto(command.ecPolicy);
  const { blockId, generationStamp: genStamp, numBytes = 0 } = command.block;
  const skipped = [...command.liveBlockIndices, ...(command.excludeReconstructedIndices ?? [])];
  const replicas = [...Array(requiredDatanodeCount(policy)).keys()]
    .filter((index) => !skipped.includes(index))
    .slice(0, targets.length)
    .map((index) => ({
      blockId: internalBlockId(blockId as BlockId, index),
      genStamp,
      numBytes: internalBlockBytes(policy, numBytes, index),
    }))
    .map((block, at) => [targets[at]!, block] as const)
    .filter(([target]) => isUp(target));
  const sources = command.sourceDnInfos.datanodes.map(find).filter(isUp).slice(0, policy.dataUnits);
  const reads = sources.map(({ link }) => [link, worker.link] as const);
  const writes = replicas.filter(([target]) => target !== worker).map(([{ link }]) => [worker.link, link] as const);
  const streams = sources.length < policy.dataUnits ? [] : [...reads, ...writes];
  return { streams, bytes: internalBlockBytes(policy, numBytes, 0), isDivided: false, replicas };
}

function isUp({ link }: FakeDatanode): boolean {
  return link.isUp;
}
