import type { IncomingMessage } from 'node:http';
import type { FairWorkQueue } from '@rfs/base/collections';
import type { Failure } from '@rfs/base/failure';
import { failure } from '../exceptions/index.js';

/**
 * Runs the check of a credential when it is the turn of the caller's address. Returns RetriableException if the queue is
 * full, or if the caller has disconnected while it waited.
 */
export function queueLogin<T>(
  queue: FairWorkQueue,
  address: string,
  { socket }: IncomingMessage,
  check: () => Promise<T | Failure>,
): Promise<T | Failure> {
  return new Promise((resolve) =>
    queue.submit(address, {
      isWanted: () => !socket.destroyed,
      start: (finished) => resolve(check().finally(finished)),
      drop: () => resolve(failure('RetriableException', 'Too many logins at once. Try again later')),
    }),
  );
}
