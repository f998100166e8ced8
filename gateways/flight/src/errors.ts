import { FailureError } from '@rfs/base/failure';
import { status } from './status.js';

/** A request that cannot be served, with the gRPC status that the client gets. */
export class FlightRefusal extends Error {
  override readonly name = 'FlightRefusal';
  readonly code: status;

  constructor(code: status, message: string) {
    super(message);
    this.code = code;
  }
}

/** The refusal for an invalid request. */
export function invalid(message: string): FlightRefusal {
  return new FlightRefusal(status.INVALID_ARGUMENT, message);
}

/** The refusal for a valid request that rfs cannot serve correctly. */
export function unsupported(message: string): FlightRefusal {
  return new FlightRefusal(status.UNIMPLEMENTED, message);
}

/** The gRPC status for HDFS's exceptions. All others are INTERNAL, with HDFS's exception in the message. */
const STATUS_OF: Readonly<Record<string, status>> = {
  AccessControlException: status.PERMISSION_DENIED,
  AuthorizationException: status.PERMISSION_DENIED,
  FileNotFoundException: status.NOT_FOUND,
  PathNotFoundException: status.NOT_FOUND,
  FileAlreadyExistsException: status.ALREADY_EXISTS,
  InvalidPathException: status.INVALID_ARGUMENT,
  IllegalArgumentException: status.INVALID_ARGUMENT,
  HadoopIllegalArgumentException: status.INVALID_ARGUMENT,
  UnsupportedOperationException: status.UNIMPLEMENTED,
  SafeModeException: status.UNAVAILABLE,
  StandbyException: status.UNAVAILABLE,
  RetriableException: status.UNAVAILABLE,
  QuotaExceededException: status.RESOURCE_EXHAUSTED,
  NSQuotaExceededException: status.RESOURCE_EXHAUSTED,
  DSQuotaExceededException: status.RESOURCE_EXHAUSTED,
};

/** The status that a client gets for an error. `expected` is false for bugs. */
export function statusOf(error: unknown): {
  readonly code: status;
  readonly details: string;
  readonly expected: boolean;
} {
  if (error instanceof FlightRefusal) return { code: error.code, details: error.message, expected: true };
  if (error instanceof FailureError) {
    const { code, message } = error.failure;
    return { code: STATUS_OF[code] ?? status.INTERNAL, details: `${code}: ${message}`, expected: true };
  }
  return { code: status.INTERNAL, details: error instanceof Error ? error.message : String(error), expected: false };
}
