import type { MainCalls, PeerCalls, PeerLatencies } from '../transfer/index.js';
import type { ConnectionLimits } from './connection-limits.js';
import type { PoolService } from './pool-service.js';
import { replicaCalls } from './replica-calls.js';
import type { Worker } from './workers.js';
import { writeCalls } from './write-calls.js';

export interface MainCallsDeps extends Pick<PeerCalls, 'isPeer' | 'refused'> {
  /** Workers ask about replicas only after they have heard of the block pool. */
  readonly pool: () => PoolService;
  readonly limits: ConnectionLimits;
  readonly peers: PeerLatencies;
}

/** The main thread's answers to one worker. All that the worker holds is given back when it exits. */
export function mainCalls({ pool, limits, peers, isPeer, refused }: MainCallsDeps, worker: Worker): MainCalls {
  return {
    ...replicaCalls(pool, worker),
    ...writeCalls(pool, worker),
    ...limits.callsOf(worker),
    isPeer,
    refused,
    reportRemoteBad: (block, holder) => pool().reportRemoteBad(block, holder),
    forwarded: (peer, latency) => peers.record(peer, latency, pool().clock.monotonicMs()),
  };
}
