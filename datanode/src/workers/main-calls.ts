import type { MainCalls, PeerCalls, PeerLatencies } from '../transfer/index.js';
import type { ConnectionLimits } from './connection-limits.js';
import type { PoolService } from './pool-service.js';
import { replicaCalls } from './replica-calls.js';
import type { Worker } from './workers.js';
import { writeCalls } from './write-calls.js';

export interface MainCallsDeps extends Pick<PeerCalls, 'isPeer' | 'refused'> {
  /** Workers make calls about replicas only after the block pool is known. */
  readonly pool: () => PoolService;
  readonly limits: ConnectionLimits;
  readonly peers: PeerLatencies;
}

/**
 * Creates the main thread's handlers for one worker. All resources that the worker holds are released when it exits.
 */
export function mainCalls({ pool, limits, peers, isPeer, refused }: MainCallsDeps, worker: Worker): MainCalls {
  return {
    ...replicaCalls(pool, worker),
    ...writeCalls(pool, worker),
    ...limits.callsOf(worker),
    isPeer,
    refused,
    reportRemoteBad: (block, holder) => pool().reportRemoteBad(block, holder),
    forwarded: (peer, packets, waitedMs) => peers.record(peer, { packets, waitedMs }, pool().clock.monotonicMs()),
  };
}
