import { ConfigError } from '@rfs/base/config';
import { type Failure, FailureError, StartRefused } from '@rfs/base/failure';
import { type Errno, errnoOfFailure } from '@rfs/client/errno';
import { type ExceptionCode, hasSubcode, javaClassOf, refusalError } from '@rfs/protocol/exceptions';
import { HdfsError } from '../api/index.js';

/** What an error says about its call. */
export interface ErrorCallInfo {
  readonly syscall: string;
  readonly path: string;
  readonly dest?: string | undefined;
}

/** A refusal whose code this client has found out. `toUserError` adds the call. */
export class ErrnoRefusal extends Error {
  readonly code: Errno;

  /** @param cause the less exact refusal of the cluster */
  constructor(code: Errno, reason: string, cause?: unknown) {
    super(reason, { cause });
    this.code = code;
  }
}

/** The codes of errors that a local file system does not have. The mount reports EIO for them. */
const REMOTE: Partial<Record<ExceptionCode, Errno>> = {
  ConnectException: 'EHOSTUNREACH',
  EOFException: 'ECONNRESET',
  MissingEventsException: 'ESTALE',
  SaslException: 'EACCES',
  SocketTimeoutException: 'ETIMEDOUT',
  UnknownHostException: 'EHOSTUNREACH',
  UnresolvedPathException: 'ELOOP',
};

/** The error that the user gets. Bugs and the errors of the user's own streams stay as they are. */
export function toUserError(error: unknown, call: ErrorCallInfo): unknown {
  const code = errorCodeOf(error);
  if (code === undefined) return error;
  const { message, cause } = error as Error;
  const refused = error instanceof ErrnoRefusal ? cause : error;
  const exception = refused instanceof FailureError ? javaClassOf(refused.failure.code) : undefined;
  return new HdfsError(message.trim().replace(/\.$/, ''), { ...call, code, exception });
}

/** The code that `toUserError` will give; undefined for an error that stays as it is. */
export function errorCodeOf(error: unknown): Errno | undefined {
  if (error instanceof ErrnoRefusal) return error.code;
  if (error instanceof FailureError) return codeOfFailure(error.failure);
  return error instanceof ConfigError || error instanceof StartRefused ? 'EINVAL' : undefined;
}

function codeOfFailure(refusal: Failure): Errno {
  if (hasSubcode(refusal, 'CONNECTION_REFUSED')) return 'ECONNREFUSED';
  return REMOTE[refusal.code as ExceptionCode] ?? errnoOfFailure(refusal);
}

/** The refusal for a path about which the namenode has only said that nothing is there. */
export function fileNotFoundError(): FailureError {
  return refusalError('FileNotFoundException', 'no such file or directory');
}

/** The refusal of a call that needs a file. */
export function createEisdirError(cause?: unknown): ErrnoRefusal {
  return new ErrnoRefusal('EISDIR', 'illegal operation on a directory', cause);
}

/** For `catch`: handles the refusals with this code, and throws all other errors. */
export function catchErrorCode<T>(
  code: Errno,
  handle: (error: unknown) => T | Promise<T>,
): (error: unknown) => Promise<T> {
  return async (error) => {
    if (errorCodeOf(error) !== code) throw error;
    return handle(error);
  };
}
