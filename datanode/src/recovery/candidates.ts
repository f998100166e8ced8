import { type Clock, PeriodicTask } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import { hasSubcode } from '@rfs/protocol/exceptions';
import type {
  CommitBlockSynchronizationRequestProto,
  DatanodeIDProto,
  RecoveringBlockProto,
} from '@rfs/protocol/messages';
import { formatBlock, type ReplicaRecoveryInfo } from '../store/index.js';
import { blockFromProto } from '../transfer/index.js';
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

/** A replica that can take part in the recovery. */
export interface RecoveryCandidate {
  readonly id: DatanodeIDProto;
  readonly peer: RecoveryPeer;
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

/**
 * Initializes replica recovery on each datanode, which stops its writer, and passes the replicas to `decide`. `decide`
 * is not called if a newer recovery is already running.
 * @param suffice true if the recovery may go on with these replicas, without the silent datanodes
 */
export async function withRecoveryCandidates(
  members: readonly { readonly id: DatanodeIDProto; readonly command: RecoveringBlockProto }[],
  { log, clock, isSilent, peerFor }: RecoveryOptions,
  decide: (found: RecoveryCandidates) => Promise<void>,
  suffice?: (found: RecoveryCandidates) => boolean,
): Promise<void> {
  const peers = members.map((member) => ({ ...member, peer: peerFor(member.id) }));
  const pending = new Set(peers);
  /** By position in `members`. */
  const found: (RecoveryCandidate | undefined)[] = [];
  let failed = 0;
  let stale = 0;
  const soFar = (): RecoveryCandidates => {
    const current = found.filter((each) => each !== undefined);
    return {
      replicas: current.filter(({ info }) => info.lengthBytes > 0),
      failed: failed + pending.size,
      stale,
      hasEmptyRbw:
        members.every(({ command }) => !command.block.b.numBytes) &&
        current.some(({ info }) => info.lengthBytes === 0 && info.originalState === 'RBW'),
    };
  };
  let isSuperseded = false;
  const responses = peers.map(async (member, at) => {
    const { id, command, peer } = member;
    const block = blockFromProto(command.block.b);
    try {
      const info = await peer.init(command);
      if (info !== null && info.generationStamp >= block.generationStamp) found[at] = { id, peer, info };
    } catch (error) {
      if (error instanceof FailureError && error.failure.code === 'RecoveryInProgressException') {
        isSuperseded = true;
        log.info('a newer recovery is already running', { block: formatBlock(block), recoveryId: command.newGenStamp });
      } else {
        failed++;
        if (error instanceof FailureError && hasSubcode(error.failure, 'STALE_REPLICA')) stale++;
        log.warn('a datanode cannot take part in a recovery', {
          block: formatBlock(block),
          datanode: id.ipAddr,
          error,
        });
      }
    }
    pending.delete(member);
  });
  let check: PeriodicTask | undefined;
  const sufficient = new Promise<void>((resolve) => {
    check = new PeriodicTask(clock, SILENCE_CHECK_MS, () => {
      if ([...pending].every(({ id }) => isSilent(id.datanodeUuid)) && suffice?.(soFar())) resolve();
    }).runNow();
  });
  try {
    await Promise.race([Promise.all(responses), sufficient]).finally(() => check?.stop());
    if (!isSuperseded) await decide(soFar());
  } finally {
    for (const { peer } of peers) peer.close();
  }
}
