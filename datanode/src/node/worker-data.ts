import type { Address } from '@rfs/base/config';
import type { Failure } from '@rfs/base/failure';
import type { WorkerContext, WorkerPool } from '@rfs/base/threads';
import type { Negotiate } from '@rfs/protocol/http';
import type { FailedLogin } from '@rfs/protocol/users';
import type { PageCalls } from '../endpoints/index.js';
import type { MainCalls } from '../transfer/index.js';
import type { SharedLimits, WorkerCalls, WorkerState } from '../workers/index.js';
import type { LatencyParts } from './latencies.js';

/** The kinds of connections that the main thread hands to workers, besides `http` and `https`. */
export const DATA_PORT = 'data';
export const DOMAIN_SOCKET = 'domain socket';

/** What a worker gets at its start. */
export interface WorkerData {
  readonly shared: SharedLimits;
  readonly state: WorkerState;
  readonly latencies: LatencyParts;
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

/** What a worker's HTTP server may ask the main thread. */
interface HttpCalls extends PageCalls {
  namenodes(): readonly KnownNamenode[];
  /** Only with `hasSpnego`. */
  negotiate: Negotiate;
  groupsOf(user: string): Promise<readonly string[] | Failure>;
  loginFailed(login: FailedLogin): void;
}

/** The main thread's part of the HTTP ports. */
export interface HttpSide {
  readonly data: HttpData;
  readonly calls: HttpCalls;
}

export interface DatanodeWorkerCalls extends WorkerCalls {
  /** Lets running HTTP requests end, and closes idle connections. */
  closeHttp(): Promise<void>;
}

export type DatanodeWorkers = WorkerPool<MainCalls & HttpCalls, DatanodeWorkerCalls>;
export type DatanodeWorkerContext = WorkerContext<MainCalls & HttpCalls, WorkerData>;
