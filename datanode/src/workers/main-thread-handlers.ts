import type { MainThreadCalls, MainThreadPeerCalls, PeerLatencies } from '../transfer/index.js';
import type { ClientWriterChecks } from '../writer-checks/index.js';
import type { ConnectionLimits } from './connection-limits.js';
import type { MainThreadServices } from './main-thread-services.js';
import { createReplicaCallHandlers } from './replica-calls.js';
import type { WorkerHandle } from './task-dispatcher.js';
import { createWriteCallHandlers } from './write-calls.js';

export interface MainThreadHandlerDeps extends Pick<MainThreadPeerCalls, 'isPeer' | 'refused' | 'slow'> {
  /** Workers make calls about replicas only after the block pool is known. */
  readonly pool: () => MainThreadServices;
  readonly limits: ConnectionLimits;
  readonly peers: PeerLatencies;
  readonly writers: Pick<ClientWriterChecks, 'isWriter' | 'watch'>;
}

/**
 * Creates the main thread's handlers for one worker. All resources that the worker holds are released when it exits.
 */
export function createMainThreadHandlers(
  { pool, limits, peers, writers, isPeer, refused, slow }: MainThreadHandlerDeps,
  worker: WorkerHandle,
): MainThreadCalls {
  return {
    ...createReplicaCallHandlers(pool, worker),
    ...createWriteCallHandlers(pool, worker, writers),
    ...limits.callsOf(worker),
    isPeer,
    isWriter: (block, user) => writers.isWriter(block, user),
    refused,
    slow,
    reportRemoteBad: (block, holder) => pool().reportRemoteBad(block, holder),
    forwarded: (peer, packets, waitedMs) => peers.record(peer, { packets, waitedMs }, pool().clock.monotonicMs()),
  };
}
