import { status as GrpcStatus } from '@grpc/grpc-js';
import { FailureError } from '@rfs/base/failure';

/** A request that cannot be served, with the gRPC status that the client gets. */
export class FlightRefusal extends Error {
  override readonly name = 'FlightRefusal';
  readonly code: GrpcStatus;

  constructor(code: GrpcStatus, message: string) {
    super(message);
    this.code = code;
  }
}

/** The refusal for an invalid request. */
export function invalidRequestRefusal(message: string): FlightRefusal {
  return new FlightRefusal(GrpcStatus.INVALID_ARGUMENT, message);
}

/** The refusal for a valid request that rfs cannot serve correctly. */
export function unsupportedRequestRefusal(message: string): FlightRefusal {
  return new FlightRefusal(GrpcStatus.UNIMPLEMENTED, message);
}

/** The gRPC status for HDFS's exceptions. All others are INTERNAL, with HDFS's exception in the message. */
const STATUS_OF: Readonly<Record<string, GrpcStatus>> = {
  AccessControlException: GrpcStatus.PERMISSION_DENIED,
  AuthorizationException: GrpcStatus.PERMISSION_DENIED,
  FileNotFoundException: GrpcStatus.NOT_FOUND,
  PathNotFoundException: GrpcStatus.NOT_FOUND,
  FileAlreadyExistsException: GrpcStatus.ALREADY_EXISTS,
  InvalidPathHandleException: GrpcStatus.FAILED_PRECONDITION,
  InvalidPathException: GrpcStatus.INVALID_ARGUMENT,
  IllegalArgumentException: GrpcStatus.INVALID_ARGUMENT,
  HadoopIllegalArgumentException: GrpcStatus.INVALID_ARGUMENT,
  UnsupportedOperationException: GrpcStatus.UNIMPLEMENTED,
  SafeModeException: GrpcStatus.UNAVAILABLE,
  StandbyException: GrpcStatus.UNAVAILABLE,
  RetriableException: GrpcStatus.UNAVAILABLE,
  QuotaExceededException: GrpcStatus.RESOURCE_EXHAUSTED,
  NSQuotaExceededException: GrpcStatus.RESOURCE_EXHAUSTED,
  DSQuotaExceededException: GrpcStatus.RESOURCE_EXHAUSTED,
};

/** The status that a client gets for an error. `expected` is false for bugs. */
export function toGrpcStatus(error: unknown): {
  readonly code: GrpcStatus;
  readonly details: string;
  readonly expected: boolean;
} {
  if (error instanceof FlightRefusal) return { code: error.code, details: error.message, expected: true };
  if (error instanceof FailureError) {
    const { code, message } = error.failure;
    return { code: STATUS_OF[code] ?? GrpcStatus.INTERNAL, details: `${code}: ${message}`, expected: true };
  }
  return {
    code: GrpcStatus.INTERNAL,
    details: error instanceof Error ? error.message : String(error),
    expected: false,
  };
}

/** gRPC's clients refuse long trailers (8 KB by default), and a character can take 9 bytes in them. */
const MAX_DETAILS_CHARS = 800;

/** The part of a message that fits into a gRPC status. */
export function truncateStatusDetails(details: string): string {
  // Half of a surrogate pair cannot be encoded, and a buffer replaces it.
  return Buffer.from(details.slice(0, MAX_DETAILS_CHARS)).toString();
}
