import type { ConfigSnapshot } from '../config/index.js';
import type { LogFields } from '../log/index.js';
import type { AcceptTurnMemory } from './accept-turn.js';

/** The `workerData` of a pool's thread. */
export interface PoolWorkerData {
  readonly index: number;
  readonly count: number;
  readonly data: unknown;
  readonly config: ConfigSnapshot;
  readonly logs: { readonly debug: boolean; readonly info: boolean };
  readonly heartbeatMs: number;
  readonly closeTimeoutMs: number;
  /** Shared memory with the cells below. The pool writes the last, and the worker the others. */
  readonly counters: Int32Array;
  readonly turn: AcceptTurnMemory;
}

export const WORKER_HEARTBEAT_COUNT_SLOT = 0;
/** The number of connections that the worker has taken. */
export const WORKER_CONNECTION_COUNT_SLOT = 1;
export const WORKER_THREAD_ID_SLOT = 2;
/** The worker's `descriptorOwner` in the addon, or 0. */
export const WORKER_DESCRIPTOR_OWNER_SLOT = 3;
/** 1 once the thread is about to be terminated. */
export const WORKER_STOPPING_SLOT = 4;

/** What the pool calls in each worker. */
export interface PoolToWorkerCalls {
  'pool.accept'(id: number, descriptor: number, kind: string): void;
  /** Makes the worker accept connections on these listening sockets, which stay open until all workers have exited. */
  'pool.listen'(descriptors: readonly number[]): void;
  /** Closes a counted connection, because the process has too many. */
  'pool.evict'(id: number): void;
  'pool.adopt'(key: string, config: ConfigSnapshot): void;
  'pool.metrics'(): Promise<string>;
  'pool.close'(): Promise<void>;
}

/** What each worker calls in the pool. */
export interface WorkerToPoolCalls {
  /** The worker serves, or could not start because of `error`. */
  'pool.started'(error?: unknown): void;
  'pool.log'(level: 'debug' | 'info' | 'warn' | 'error', message: string, facts: LogFields): void;
  /** A connection of `pool.accept` is closed. */
  'pool.closed'(id: number): void;
  /** `pool.count`, `pool.logIn` and `pool.uncount` forward to `acceptedConnections`. The ids are the worker's own. */
  'pool.count'(id: number, address: string): void;
  'pool.logIn'(id: number, user: string): void;
  'pool.uncount'(id: number): void;
}
