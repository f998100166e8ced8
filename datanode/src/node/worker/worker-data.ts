import type { Address } from '@rfs/base/config';
import type { Failure } from '@rfs/base/failure';
import type { WorkerContext, WorkerPool } from '@rfs/base/threads';
import type { SpnegoVerifier } from '@rfs/protocol/http';
import type { FailedLogin } from '@rfs/protocol/users';
import type { MainThreadHttpPageCalls } from '../../endpoints/index.js';
import type { MainThreadCalls } from '../../transfer/index.js';
import type { CrossWorkerLimits, MainToWorkerCalls, StateForWorkers } from '../../workers/index.js';
import type { WorkerHistogramMemory } from '../metrics/latencies.js';

/** The kinds of connections that the main thread hands to workers, besides `http` and `https`. */
export const DATA_CONNECTION_KIND = 'data';
export const DOMAIN_SOCKET_CONNECTION_KIND = 'domain socket';

/** The data that a worker receives at startup. */
export interface WorkerData {
  readonly shared: CrossWorkerLimits;
  readonly state: StateForWorkers;
  readonly latencies: WorkerHistogramMemory;
  /** The number of threads of this process for disk calls. */
  readonly threads: number;
  readonly http: HttpData;
}

interface HttpData {
  readonly datanodeUuid: string;
  /** The user that runs the datanode. */
  readonly user: string;
  /** Where clients find Arrow Flight. */
  readonly flight: Address | undefined;
  /** True when no other machine can reach the HTTP ports. */
  readonly isOnLoopback: boolean;
  readonly hasSpnego: boolean;
}

export interface KnownNamenode {
  /** host:port */
  readonly name: string;
  readonly nameservice: string;
}

/** The calls from a worker's HTTP server to the main thread. */
interface HttpCalls extends MainThreadHttpPageCalls {
  namenodes(): readonly KnownNamenode[];
  /** Available only if `hasSpnego` is true. */
  negotiate: SpnegoVerifier;
  groupsOf(user: string): Promise<readonly string[] | Failure>;
  loginFailed(login: FailedLogin): void;
}

/** The main-thread side of the HTTP servers. */
export interface MainHttpServices {
  readonly data: HttpData;
  readonly calls: HttpCalls;
}

export interface DatanodeWorkerCalls extends MainToWorkerCalls {
  /** Waits for running HTTP requests to finish, and closes idle connections. */
  closeHttp(): Promise<void>;
}

export type DatanodeMainCalls = MainThreadCalls & HttpCalls;
export type DatanodeWorkers = Pick<
  WorkerPool<DatanodeMainCalls, DatanodeWorkerCalls>,
  'workers' | 'hangs' | 'choose' | 'listen' | 'handOver' | 'close'
>;
export type DatanodeWorkerContext = WorkerContext<DatanodeMainCalls, WorkerData>;
