import type { FailureError } from '@rfs/base/failure';
import { javaClassOf } from '@rfs/protocol/exceptions';

/** Codes for errors of the connection, which do not come from a server. */
const UNREACHED: readonly string[] = [
  'ConnectException',
  'EOFException',
  'SocketTimeoutException',
  'UnknownHostException',
];

/** True if the server has not responded, as opposed to a refusal. */
export function isUnreached({ failure }: FailureError): boolean {
  return UNREACHED.includes(failure.code);
}

/** The text that Java's toString gives for the exception that its client would throw. */
export function formatJavaException(error: FailureError): string {
  const { failure } = error;
  const javaClass = javaClassOf(failure.code);
  return isUnreached(error)
    ? `${javaClass}: ${failure.message}`
    : `org.apache.hadoop.ipc.RemoteException(${javaClass}): ${failure.message}`;
}
