import { type Config, namenodeOptions as options } from '@rfs/base/config';
import type { Lifecycle } from '@rfs/base/lifecycle';
import { type Network, systemNetwork } from '@rfs/base/network';
import { type PoolWorker, RecordChannel, WorkerPool } from '@rfs/base/threads';
import { protocols, RelayMainEnd, type RpcMethodEntry, type RpcServer } from '@rfs/protocol/rpc';
import type { NamenodeEnv } from '../../environment/index.js';
import { WORKER_METHODS } from '../../workers/index.js';
import type { NamenodeCore } from '../core.js';
import type { NamenodeServices } from '../services/open-services.js';
import { postRecords, type RpcMainThreadCalls, type RpcWorkerCalls, type RpcWorkerData } from './worker-calls.js';

/** Terminating a thread while LMDB opens a cursor or a transaction aborts the process. */
const PARKING_MS = 200;

/** The worker threads that own the connections of the RPC ports. */
export interface RpcWorkers {
  /** Its ports hand their connections to the workers. */
  readonly network: Network;
  /** Connects the workers with the server that was opened on `network`. They serve nobody before that. */
  serve(server: RpcServer): void;
}

/** Starts the workers, which must be closed after the server. Undefined if there are none. Throws StartRefused. */
export async function startRpcWorkers(
  config: Config,
  { clock, log, defer }: NamenodeEnv,
  { state, secret, metrics, nodeMetrics, slowOperations }: NamenodeCore,
  { services, callers, failedLogins }: NamenodeServices,
  lifecycle: Lifecycle,
): Promise<RpcWorkers | undefined> {
  const count = config.get(options.rpcWorkers);
  if (count === 0) return undefined;
  let server: RpcServer | undefined;
  const entries = new Map<string, RpcMethodEntry>();
  const store = {
    location: () => (typeof state.location === 'string' ? state.location : undefined),
    // The store reports its own errors.
    flush: () => state.store.whenDurable(() => undefined),
  };
  const hub = services.openWorkerHub(store, (method, tookMs, failed) =>
    nodeMetrics.onCall(entries.get(method)!, tookMs, failed),
  );

  // A client may connect to the first port before the last one is open.
  const untilServing: (() => void)[] = [];
  const whenServing = (action: () => void): void => void (server === undefined ? untilServing.push(action) : action());
  const disconnects = new Map<PoolWorker<RpcWorkerCalls>, () => void>();
  const connect = (worker: PoolWorker<RpcWorkerCalls>, channel: RecordChannel): void => {
    const relay = new RelayMainEnd(server!, channel);
    const link = hub.link(channel, (connectionId, method, nowMs) =>
      relay.admit(connectionId, entries.get(method)!, nowMs),
    );
    disconnects.set(worker, () => {
      disconnects.delete(worker);
      link.close();
      relay.close();
    });
  };
  const pool = await lifecycle.open(
    'rpc workers',
    () =>
      WorkerPool.start<RpcMainThreadCalls, RpcWorkerCalls>({
        entry: new URL('./rpc-worker.js', import.meta.url),
        count,
        parkingMs: PARKING_MS,
        config,
        clock,
        log,
        metrics,
        data: (): RpcWorkerData => ({
          secret: config.get(options.blockTokens) ? secret.text : undefined,
          callQueue: services.routing.callQueue.settings,
          auditsDecisions: callers.gate?.audit !== undefined,
        }),
        calls: (worker) => {
          const channel = new RecordChannel({ clock, defer, post: postRecords(worker.channel) });
          whenServing(() => connect(worker, channel));
          return {
            records: (bytes, values) => whenServing(() => channel.receive(bytes, values)),
            verifyToken: (identifier) => new Promise((done) => services.tokens.verify(identifier, done)),
            loginFailed: (login) => failedLogins.record(login),
            slowCall: (call) => slowOperations.record(call),
          };
        },
        onLost: (worker) => whenServing(() => disconnects.get(worker)?.()),
      }),
    async (opened) => {
      await opened.close();
      for (const disconnect of disconnects.values()) disconnect();
    },
  );
  let ports = 0;
  return {
    network: { ...systemNetwork, listen: (address) => pool.listen(address, String(ports++)) },
    serve(opened) {
      server = opened;
      for (const method of WORKER_METHODS) entries.set(method, opened.table.entryOf(protocols.client, method));
      for (const action of untilServing.splice(0)) action();
    },
  };
}
