import { ByteWriter, MalformedBytes } from '@rfs/base/bytes';
import type { Clock } from '@rfs/base/env';
import type { FailureError } from '@rfs/base/failure';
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
import { Op, TransferReader, writeDataTransferOp } from '@rfs/protocol/transfer';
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
  move: ReplicaMove,
  token: TokenProto,
  options: ReplaceBlockOptions,
): Promise<void> {
  const { id } = move.target;
  const reader = new TransferReader();
  let settle: (result: Error | null) => void = () => undefined;
  const ended = new Promise<Error | null>((resolve) => {
    settle = resolve;
  });
  const startedMs = clock.monotonicMs();
  const socket = await dialer.dial(id, token, {
    bytes: (chunk) => {
      reader.push(chunk);
      const late = options.moveTimeoutMs > 0 && clock.monotonicMs() - startedMs > options.moveTimeoutMs;
      const result = outcome(reader, late);
      if (result !== undefined) settle(result);
      return true;
    },
    closed: (error) => settle(error ?? new Error(`datanode ${id.ipAddr}:${id.xferPort} closed the connection`)),
  });
  if (socket instanceof Error) throw refused(socket);
  const stopped = (): void => settle(new Error('the move was stopped'));
  options.stop.addEventListener('abort', stopped);
  if (options.stop.aborted) stopped();
  socket.expect(IDLE_TIMEOUT_MS);
  socket.send([request(move, token)]);
  const result = await ended;
  options.stop.removeEventListener('abort', stopped);
  socket.destroy();
  if (result !== null) throw result instanceof BlockPinned ? result : refused(result);
}

/** Null when the target has the block, undefined while it is being copied, or an error. */
function outcome(reader: TransferReader, late: boolean): Error | null | undefined {
  try {
    for (;;) {
      const reply = reader.nextMessage(BlockOpResponseProto);
      if (reply === null) return undefined;
      if (reply.status === Status.SUCCESS) return null;
      if (reply.status === Status.ERROR_BLOCK_PINNED) return new BlockPinned(reply.message ?? 'the block is pinned');
      if (reply.status !== Status.IN_PROGRESS) return new Error(reply.message ?? `status ${reply.status}`);
      if (late) return new Error('Block move timed out');
    }
  } catch (error) {
    if (error instanceof MalformedBytes) return error;
    throw error;
  }
}

function request({ block, source, proxy, storageType, movesShared }: ReplicaMove, token: TokenProto): Uint8Array {
  const writer = new ByteWriter(512);
  writeDataTransferOp(writer, Op.REPLACE_BLOCK, OpReplaceBlockProto, {
    header: { block, token },
    delHint: source.id.datanodeUuid,
    source: proxy,
    storageType,
    rfsMoveShared: movesShared,
  });
  return writer.copy();
}

function refused(error: Error): FailureError {
  return refusalError('IOException', error.message);
}
