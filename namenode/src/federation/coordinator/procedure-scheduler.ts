import { refusalError } from '@rfs/protocol/exceptions';
import { type Task, waitForCallback } from '../../runtime/index.js';

/**
 * The maximum number of waiting procedures, per user and in total. The coordinator's own procedures count as one more
 * user.
 */
const MAX_WAITING_OF_USER = 256;
const MAX_WAITING = 4096;

/**
 * Schedules procedures one at a time, round-robin among users, so that one user's backlog delays another user by at
 * most one procedure.
 */
export class TwoPhaseProcedureScheduler {
  /** The waiting procedures by user. The first user in the map is scheduled next. */
  private readonly queues = new Map<string | undefined, (() => void)[]>();
  private waitingCount = 0;
  private isTaken = false;

  /**
   * Waits until the caller is scheduled. The caller must then call `pass`. Throws RetriableException if too many are
   * waiting.
   */
  *take(user: string | undefined): Task<void> {
    if (!this.isTaken) {
      this.isTaken = true;
      return;
    }
    const queue = this.queues.get(user) ?? [];
    if (queue.length >= MAX_WAITING_OF_USER || (user !== undefined && this.waitingCount >= MAX_WAITING))
      throw refusalError('RetriableException', 'Too many renames between nameservices are queued');
    this.queues.set(user, queue);
    this.waitingCount++;
    yield* waitForCallback<void>((done) => queue.push(done));
  }

  pass(): void {
    const [next] = this.queues;
    this.isTaken = next !== undefined;
    if (next === undefined) return;
    const [user, queue] = next;
    const begin = queue.shift() as () => void;
    this.queues.delete(user);
    if (queue.length > 0) this.queues.set(user, queue);
    this.waitingCount--;
    begin();
  }
}
