import type { FailureError } from '@rfs/base/failure';
import { type ExceptionCode, exceptionTable } from '@rfs/protocol/exceptions';

/** Codes for errors of the connection, which do not come from a server. */
const UNREACHED: readonly string[] = [
  'ConnectException',
  'EOFException',
  'SocketTimeoutException',
  'UnknownHostException',
];

/** The text that Java's toString gives for the exception that its client would throw. */
export function formatJavaException({ failure }: FailureError): string {
  const javaClass = exceptionTable[failure.code as ExceptionCode]?.javaClass ?? failure.code;
  return UNREACHED.includes(failure.code)
    ? `${javaClass}: ${failure.message}`
    : `org.apache.hadoop.ipc.RemoteException(${javaClass}): ${failure.message}`;
}
