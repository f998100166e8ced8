import { type Clock, PeriodicTask } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import type { GenerationStamp } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import { ecPolicyFromProto } from '@rfs/protocol/erasure-coding';
import { hasSubcode } from '@rfs/protocol/exceptions';
import type {
  CommitBlockSynchronizationRequestProto,
  DatanodeIDProto,
  RecoveringBlockProto,
} from '@rfs/protocol/messages';
import { formatBlock } from '../store/index.js';
import { blockFromProto } from '../transfer/index.js';
import { blockGroupRecoveryOf } from './block-group-recovery.js';
import { blockRecoveryOf } from './block-recovery.js';
import {
  type RecoveryCandidates,
  type RecoveryMember,
  type RecoveryProcedure,
  type RecoveryResponse,
  recoveryCandidatesOf,
  type UpdatedReplica,
} from './procedure.js';
import type { RecoveryPeer } from './recovery-peer.js';

/** How often a recovery checks whether it waits only for silent datanodes. These have at least this long to respond. */
const SILENCE_CHECK_MS = 1000;

export interface RecoveryOptions {
  readonly clock: Clock;
  /** True for a datanode that the namenode does not hear. */
  readonly isSilent: (datanodeUuid: string) => boolean;
  readonly log: Logger;
  /** Returns the connection to a datanode listed in the recovery command. */
  readonly peerFor: (id: DatanodeIDProto) => RecoveryPeer;
  /** Reports the result to the active namenode. */
  readonly commit: (request: CommitBlockSynchronizationRequestProto) => Promise<void>;
}

/** The rules for a recovery command. Throws if the command is incomplete. */
export function recoveryProcedureOf(command: RecoveringBlockProto): RecoveryProcedure {
  const { ecPolicy } = command;
  return ecPolicy === undefined ? blockRecoveryOf(command) : blockGroupRecoveryOf(command, ecPolicyFromProto(ecPolicy));
}

/** Recovers a block or a block group as its primary datanode (BlockRecoveryWorker). Throws when the recovery fails. */
export async function recoverBlock(command: RecoveringBlockProto, options: RecoveryOptions): Promise<void> {
  const { log, peerFor, commit } = options;
  const block = blockFromProto(command.block.b);
  const recoveryId = command.newGenStamp as GenerationStamp;
  const procedure = recoveryProcedureOf(command);
  const peers = new Map(procedure.members.map((member) => [member, peerFor(member.id)]));
  try {
    const found = await findCandidates(procedure, peers, options);
    if (found === undefined) return;
    const decision = procedure.decide(found);
    if (decision instanceof Error) throw decision;
    const updated: UpdatedReplica[] = [];
    for (const { member, info, newBlockId, newBytes } of decision.updates) {
      const { blockId, generationStamp, lengthBytes } = info;
      const old = { ...block, blockId, generationStamp, lengthBytes };
      try {
        const storageId = await peers.get(member)!.update(old, recoveryId, newBlockId, newBytes);
        updated.push({ member, info, storageId });
      } catch (error) {
        log.warn('a replica could not be recovered', { block: formatBlock(old), datanode: member.id.ipAddr, error });
      }
    }
    const result = decision.resultOf(updated);
    if (result instanceof Error) throw result;
    if (!result.deleteBlock)
      log.info('recovered a block', { block: formatBlock(block), recoveryId, lengthBytes: result.newLength });
    await commit(result);
  } finally {
    for (const peer of peers.values()) peer.close();
  }
}

/** Initializes replica recovery on each datanode, which stops its writer. Undefined if a newer recovery is already running. */
async function findCandidates(
  { members, suffice }: RecoveryProcedure,
  peers: ReadonlyMap<RecoveryMember, RecoveryPeer>,
  { log, clock, isSilent }: RecoveryOptions,
): Promise<RecoveryCandidates | undefined> {
  const pending = new Set(members);
  const responses = members.map((): RecoveryResponse => 'failed');
  let isSuperseded = false;
  const requests = members.map(async (member, at) => {
    const { id, command } = member;
    try {
      responses[at] = await peers.get(member)!.init(command);
    } catch (error) {
      const block = formatBlock(blockFromProto(command.block.b));
      if (error instanceof FailureError && error.failure.code === 'RecoveryInProgressException') {
        isSuperseded = true;
        log.info('a newer recovery is already running', { block, recoveryId: command.newGenStamp });
      } else {
        if (error instanceof FailureError && hasSubcode(error.failure, 'STALE_REPLICA')) responses[at] = 'stale';
        log.warn('a datanode cannot take part in a recovery', { block, datanode: id.ipAddr, error });
      }
    }
    pending.delete(member);
  });
  let check: PeriodicTask | undefined;
  const sufficient = new Promise<void>((resolve) => {
    check = new PeriodicTask(clock, SILENCE_CHECK_MS, () => {
      const waitsForSilent = [...pending].every(({ id }) => isSilent(id.datanodeUuid));
      if (waitsForSilent && suffice(recoveryCandidatesOf(members, responses))) resolve();
    }).runNow();
  });
  await Promise.race([Promise.all(requests), sufficient]).finally(() => check?.stop());
  return isSuperseded ? undefined : recoveryCandidatesOf(members, responses);
}
