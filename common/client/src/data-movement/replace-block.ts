import type { Clock } from '@rfs/base/env';
import { refusalError } from '@rfs/protocol/exceptions';
import {
  BlockOpResponseProto,
  type DatanodeInfoProto,
  type ExtendedBlockProto,
  OpReplaceBlockProto,
  Status,
  type StorageTypeProto,
  type TokenProto,
} from '@rfs/protocol/messages';
import { ConnectionLost, Op } from '@rfs/protocol/transfer';
import type { DatanodeDialer } from '../network/index.js';

/**
 * HdfsConstants.READ_TIMEOUT times five. Within each READ_TIMEOUT, a datanode reports twice that a move is still
 * running.
 */
const IDLE_TIMEOUT_MS = 300_000;

/**
 * The move of a replica, or of an internal block of a block group, to another datanode or to another storage type of
 * its own.
 */
export interface ReplicaMove {
  readonly block: ExtendedBlockProto;
  /** The datanode that loses its replica. */
  readonly source: DatanodeInfoProto;
  /** The datanode that sends the data. */
  readonly proxy: DatanodeInfoProto;
  readonly target: DatanodeInfoProto;
  readonly storageType: StorageTypeProto;
  /**
   * Allows moving a replica that shares its data file. Otherwise it counts as pinned, so that balancers keep
   * deduplicated blocks together.
   */
  readonly movesShared?: boolean;
}

export interface ReplaceBlockOptions {
  /** The wait for a move ends after this time, although the datanode may still finish it; 0 for no limit. */
  readonly moveTimeoutMs: number;
  /** Aborts the wait. The datanodes finish the moves that they have started. */
  readonly stop: AbortSignal;
}

/** A move failed because a client has pinned the block to its datanode. This is not an error of the datanodes. */
export class BlockPinned extends Error {
  override readonly name = 'BlockPinned';
}

/**
 * Requests the target of a move to fetch the block from the proxy, and waits until it has the block
 * (PendingMove.dispatch). Throws FailureError or BlockPinned.
 */
export async function replaceBlock(
  { dialer, clock }: { readonly dialer: DatanodeDialer; readonly clock: Clock },
  { block, source, proxy, target, storageType, movesShared }: ReplicaMove,
  token: TokenProto,
  { moveTimeoutMs, stop }: ReplaceBlockOptions,
): Promise<void> {
  const deadlineMs = clock.monotonicMs() + (moveTimeoutMs || Number.POSITIVE_INFINITY);
  const connection = await dialer.dial(target.id, token);
  if (connection instanceof Error) throw refusalError('IOException', connection.message);
  connection.idleLimitMs = IDLE_TIMEOUT_MS;
  connection.sendOp(Op.REPLACE_BLOCK, OpReplaceBlockProto, {
    header: { block, token },
    delHint: source.id.datanodeUuid,
    source: proxy,
    storageType,
    rfsMoveShared: movesShared,
  });
  try {
    for (;;) {
      const { status, message } = await connection.abortable(connection.nextMessage(BlockOpResponseProto), stop);
      if (status === Status.SUCCESS) return;
      if (status === Status.ERROR_BLOCK_PINNED) throw new BlockPinned(message ?? 'the block is pinned');
      if (status !== Status.IN_PROGRESS) throw refusalError('IOException', message ?? `status ${status}`);
      if (clock.monotonicMs() > deadlineMs) throw refusalError('IOException', 'Block move timed out');
    }
  } catch (error) {
    if (!(error instanceof ConnectionLost)) throw error;
    throw refusalError('IOException', stop.aborted ? 'the move was stopped' : error.message);
  } finally {
    connection.destroy();
  }
}
