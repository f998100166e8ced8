/** What readers tell the main thread about replicas. */
import type { Block, ReadableReplica } from '../../store/index.js';
import type { TransferService } from '../service.js';
import { isConnectionError } from '../wire/connection-lost.js';

/** Opens a replica for a client. If that fails, the main thread knows it before the client does. */
export async function openForClient(
  { readers, main }: TransferService,
  block: Block,
  untilBytes: number,
  afresh = false,
): Promise<ReadableReplica> {
  try {
    return await readers.open(block, untilBytes, afresh);
  } catch (error) {
    await main.call('openFailed', block, error as Error);
    throw error;
  }
}

/** Tells why a read has failed, unless the cause was the connection. */
export async function noteFailure(
  { main }: TransferService,
  block: Block,
  { view }: ReadableReplica,
  error: unknown,
): Promise<void> {
  if (!isConnectionError(error)) await main.call('readFailed', block, view, error as Error);
}

/** The open data files that the block scanner has heard of. */
const noted = new WeakSet<ReadableReplica['data']>();

/** Tells the block scanner that the replica is in use, once for as long as its files stay open. */
export function noteRead({ main }: TransferService, { view, data }: ReadableReplica): void {
  if (!noted.has(data)) main.notify('read', view.blockId, view.volume);
  noted.add(data);
}
