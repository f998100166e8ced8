import { ProtocolTable, protocols, type RpcCall, type RpcHandlers } from '@rfs/protocol/rpc';
import { WORKER_METHODS } from './records.js';
import type { WorkerReads } from './worker-reads.js';

/** The calls that a worker's RPC server handles. It relays all others to the main thread. */
export function workerProtocolTable(reads: WorkerReads): ProtocolTable {
  const handlers = WORKER_METHODS.map((method) => [
    method,
    (call: RpcCall<unknown>, request: unknown) => reads.call(method, request, call, call),
  ]);
  return new ProtocolTable().add(
    protocols.client,
    Object.fromEntries(handlers) as RpcHandlers<typeof protocols.client.methods>,
  );
}
