import { type Failure, FailureError } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type { RpcCall } from '@rfs/protocol/rpc';
import type { ReplicaStore } from '../store/index.js';
import type { IpcNode } from './ipc-node.js';

/** Answers a call with the result of `work`, or with its error. */
export async function answer<Response>(call: RpcCall<Response>, work: () => Promise<Response>): Promise<void> {
  let response: Response;
  try {
    response = await work();
  } catch (error) {
    call.fail(refusalOf(error as Error));
    return;
  }
  call.reply(response);
}

function refusalOf(error: Error): Failure {
  return error instanceof FailureError ? error.failure : failure('IOException', error.message);
}

/** The replicas. Throws while they are not known yet; the client then retries (DataNode.checkReadAccess). */
export function readyStore(node: IpcNode): ReplicaStore {
  return ready(node.store());
}

/** The same for a part that exists only together with the replicas. */
export function ready<Part>(part: Part | null): Part {
  if (part !== null) return part;
  throw new FailureError(failure('RetriableException', 'Datanode not registered. Try again later.'));
}
