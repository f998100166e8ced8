import type { Failure } from '@rfs/base/failure';
import { failure, failureFromRemote } from '@rfs/protocol/exceptions';

/** Parses an error response in WebHDFS's format. Any other text yields an IOException with the message `otherwise`. */
export function parseRemoteException(text: string, otherwise: string): Failure {
  try {
    const { javaClassName, message } = JSON.parse(text).RemoteException;
    return failureFromRemote(javaClassName, message ?? javaClassName);
  } catch {
    return failure('IOException', otherwise);
  }
}

/** The refusal for an error of `fetch`, which throws a TypeError when the connection fails. Other errors are rethrown. */
export function fetchErrorToRefusal(error: unknown, host: string): Failure {
  if (!(error instanceof TypeError)) throw error;
  return failure('ConnectException', `no response from ${host}: ${describeFetchError(error)}`);
}

/** Why `fetch` has failed. Its own message does not say that, but the cause does. */
export function describeFetchError({ cause, message }: Error): string {
  return cause instanceof Error ? cause.message : message;
}
