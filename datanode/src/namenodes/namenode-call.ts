import { Failure, FailureError } from '@rfs/base/failure';
import { callAsync, type MessageOf, protocols, type RpcCaller } from '@rfs/protocol/rpc';

type DatanodeMethods = typeof protocols.datanode.methods;
type ResponseOf<Name extends keyof DatanodeMethods> = MessageOf<DatanodeMethods[Name]['response']>;

/** The namenode could not be reached, or its response was lost. */
export class NamenodeUnreachable extends Error {
  override readonly name = 'Unreachable';
}

/** Calls DatanodeProtocol. Throws Unreachable when the namenode could not be reached, and FailureError when it refused. */
export async function callNamenode<Name extends keyof DatanodeMethods & string>(
  caller: RpcCaller,
  name: Name,
  request: MessageOf<DatanodeMethods[Name]['request']>,
): Promise<ResponseOf<Name>> {
  const response = await callAsync(caller, protocols.datanode, name, request);
  if (!(response instanceof Failure)) return response as ResponseOf<Name>;
  if (
    response.code === 'ConnectException' ||
    response.code === 'EOFException' ||
    response.code === 'SocketTimeoutException'
  ) {
    throw new NamenodeUnreachable(response.message);
  }
  throw new FailureError(response);
}
