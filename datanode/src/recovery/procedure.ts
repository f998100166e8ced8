import type { BlockId } from '@rfs/base/ids';
import type {
  CommitBlockSynchronizationRequestProto,
  DatanodeIDProto,
  RecoveringBlockProto,
} from '@rfs/protocol/messages';
import type { ReplicaRecoveryInfo } from '../store/index.js';

/** A datanode that a recovery queries, and the command that it gets. */
export interface RecoveryMember {
  readonly id: DatanodeIDProto;
  readonly command: RecoveringBlockProto;
}

/** A replica that a member has reported. */
export interface RecoveryCandidate {
  readonly member: RecoveryMember;
  readonly info: ReplicaRecoveryInfo;
}

export interface RecoveryCandidates {
  /** The replicas that are neither stale nor empty. */
  readonly replicas: readonly RecoveryCandidate[];
  /** The number of datanodes that did not respond, or refused. */
  readonly failed: number;
  /** How many of these refused because their replica is stale. They will refuse every later attempt too. */
  readonly stale: number;
  /**
   * True if a replica was still being written, and is empty. Its datanode has not restarted, so its pipeline has
   * acknowledged nothing. A missing replica proves less, because it may have been lost with a disk or the power.
   */
  readonly hasEmptyRbw: boolean;
}

/** The response of a member. Null if it has no replica, 'stale' if it refuses for an old one, 'failed' for any other error or none. */
export type RecoveryResponse = ReplicaRecoveryInfo | null | 'stale' | 'failed';

/** A replica that gets the stamp of the recovery, and this id and length. */
export interface ReplicaUpdate extends RecoveryCandidate {
  readonly newBlockId: BlockId;
  readonly newBytes: number;
}

export interface UpdatedReplica extends RecoveryCandidate {
  readonly storageId: string;
}

export interface RecoveryDecision {
  /** Empty if the block is to be deleted. */
  readonly updates: readonly ReplicaUpdate[];
  /** The call that tells the namenode, or an error if too few updates have succeeded. */
  resultOf(updated: readonly UpdatedReplica[]): CommitBlockSynchronizationRequestProto | Error;
}

/** The rules for the recovery of one block or block group. They do no I/O. */
export interface RecoveryProcedure {
  readonly members: readonly RecoveryMember[];
  /** True if the recovery may go on with these replicas, without the silent datanodes. */
  suffice(found: RecoveryCandidates): boolean;
  /** Returns an error if the replicas do not allow a decision. The namenode then repeats the command. */
  decide(found: RecoveryCandidates): RecoveryDecision | Error;
}

/** Sums up the responses, which are in the order of the members. */
export function recoveryCandidatesOf(
  members: readonly RecoveryMember[],
  responses: readonly RecoveryResponse[],
): RecoveryCandidates {
  const current = members.flatMap((member, at) => {
    const info = responses[at]!;
    const isCurrent =
      info !== null && typeof info === 'object' && info.generationStamp >= member.command.block.b.generationStamp;
    return isCurrent ? [{ member, info }] : [];
  });
  return {
    replicas: current.filter(({ info }) => info.lengthBytes > 0),
    failed: responses.filter((each) => typeof each === 'string').length,
    stale: responses.filter((each) => each === 'stale').length,
    hasEmptyRbw:
      members.every(({ command }) => !command.block.b.numBytes) &&
      current.some(({ info }) => info.lengthBytes === 0 && info.originalState === 'RBW'),
  };
}

/** The decision that none of the queried datanodes has data. The namenode knows whether all datanodes were queried. */
export function decideToDelete(
  { block, newGenStamp }: RecoveringBlockProto,
  rfsIsConclusive: boolean,
): RecoveryDecision {
  const nowhere = { newLength: 0, newTaragets: [], newTargetStorages: [] };
  return {
    updates: [],
    resultOf: () => ({ block: block.b, newGenStamp, closeFile: true, deleteBlock: true, rfsIsConclusive, ...nowhere }),
  };
}
