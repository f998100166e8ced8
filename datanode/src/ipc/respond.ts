import { type Failure, FailureError } from '@rfs/base/failure';
import { failure, refusalError } from '@rfs/protocol/exceptions';
import type { RpcCall } from '@rfs/protocol/rpc';
import type { ReplicaStore } from '../store/index.js';
import type { IpcDeps } from './dependencies.js';

/** Responds to a call with the result of `work`, or with its error. */
export async function respondWithResult<Response>(
  call: RpcCall<Response>,
  work: () => Promise<Response>,
): Promise<void> {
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

/** Returns the replica store. Throws RetriableException until it is open (DataNode.checkReadAccess). */
export function requireReplicaStore(node: IpcDeps): ReplicaStore {
  return requireInitialized(node.store());
}

/** Returns a component that is opened with the replica store. Throws RetriableException until it is open. */
export function requireInitialized<Component>(component: Component | null): Component {
  if (component !== null) return component;
  throw refusalError('RetriableException', 'Datanode not registered. Try again later.');
}
