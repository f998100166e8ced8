import { FairWorkQueue } from '@rfs/base/collections';
import { unauthorizedRefusal } from './negotiation.js';

const MAX_WAITING = 4096;

/** Runs a step of one client's login when it is the client's turn. Rejects with a RetriableException if too many wait. */
export type LoginScheduler = <T>(method: 'KERBEROS' | 'TOKEN', step: () => Promise<T>) => Promise<T>;

/**
 * The expensive steps of the logins at one server, which are shared fairly between addresses. Each method has its own
 * queue, so that datanodes and operators can log in with Kerberos while the checks of tokens wait for a leader.
 */
export class LoginQueues {
  private readonly queues = {
    // The library checks one ticket at a time.
    KERBEROS: new FairWorkQueue({ maxRunning: 4, maxWaiting: MAX_WAITING }),
    // Concurrent checks share one round trip to the leader.
    TOKEN: new FairWorkQueue({ maxRunning: 1024, maxRunningPerCaller: 128, maxWaiting: MAX_WAITING }),
  };

  of(client: { readonly clientAddress: string; readonly gone: boolean }): LoginScheduler {
    return (method, step) => this.queues[method].run(client.clientAddress, () => !client.gone, step, tooManyLogins);
  }
}

function tooManyLogins(): Error {
  return unauthorizedRefusal('RetriableException', 'Server too busy: too many logins wait. Try again later');
}
