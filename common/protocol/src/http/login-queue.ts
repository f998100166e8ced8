import type { IncomingMessage } from 'node:http';
import type { FairWorkQueue } from '@rfs/base/collections';
import type { Failure } from '@rfs/base/failure';
import { failure } from '../exceptions/index.js';

const TOO_MANY_LOGINS = failure('RetriableException', 'Too many logins at once. Try again later');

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
  return queue
    .run(
      address,
      () => !socket.destroyed,
      check,
      () => TOO_MANY_LOGINS,
    )
    .catch((error) => (error === TOO_MANY_LOGINS ? TOO_MANY_LOGINS : Promise.reject(error)));
}
