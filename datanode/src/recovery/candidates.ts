import { FailureError } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import type {
  CommitBlockSynchronizationRequestProto,
  DatanodeIDProto,
  RecoveringBlockProto,
} from '@rfs/protocol/messages';
import { formatBlock, type ReplicaRecoveryInfo } from '../store/index.js';
import { blockFromProto } from '../transfer/index.js';
import type { RecoveryPeer } from './recovery-peer.js';

export interface RecoveryOptions {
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
  /** The number of datanodes that did not respond. */
  readonly failed: number;
}

/**
 * Initializes replica recovery on each datanode, which stops its writer, and passes the replicas to `decide`. `decide`
 * is not called if a newer recovery is already running.
 */
export async function withRecoveryCandidates(
  members: readonly { readonly id: DatanodeIDProto; readonly command: RecoveringBlockProto }[],
  { log, peerFor }: RecoveryOptions,
  decide: (found: RecoveryCandidates) => Promise<void>,
): Promise<void> {
  const peers = members.map((member) => ({ ...member, peer: peerFor(member.id) }));
  const replicas: RecoveryCandidate[] = [];
  let failed = 0;
  try {
    for (const { id, command, peer } of peers) {
      const block = blockFromProto(command.block.b);
      try {
        const info = await peer.init(command);
        if (info !== null && info.generationStamp >= block.generationStamp && info.lengthBytes > 0)
          replicas.push({ id, peer, info });
      } catch (error) {
        if (error instanceof FailureError && error.failure.code === 'RecoveryInProgressException') {
          log.info('a newer recovery is already running', {
            block: formatBlock(block),
            recoveryId: command.newGenStamp,
          });
          return;
        }
        failed++;
        log.warn('a datanode cannot take part in a recovery', {
          block: formatBlock(block),
          datanode: id.ipAddr,
          error,
        });
      }
    }
    await decide({ replicas, failed });
  } finally {
    for (const { peer } of peers) peer.close();
  }
}
