import { FailureError } from '@rfs/base/failure';
import { type Errno, errnoOfFailure } from '@rfs/client/errno';
import { UploadFailedError } from '../files/index.js';
import { ErrnoError } from '../fuse/index.js';

/** Routine errors that programs cause all the time. The errno needs no further explanation. */
const EXPECTED_ERRNOS: readonly Errno[] = ['ENOENT', 'EEXIST', 'ENODATA', 'ENOTEMPTY', 'ESTALE'];

/** The error for a program. Undefined when `error` is not a refusal, but a bug. */
export function errnoOf(error: unknown): ErrnoError | undefined {
  if (error instanceof ErrnoError) return error;
  if (error instanceof UploadFailedError) {
    const cause = error.cause as Error;
    const errno = errnoOf(cause)?.errno;
    return errno && new ErrnoError(errno, `the file was not published: ${cause.message}. ${error.message}`);
  }
  if (!(error instanceof FailureError)) return undefined;
  const errno = errnoOfFailure(error.failure);
  return new ErrnoError(errno, EXPECTED_ERRNOS.includes(errno) ? '' : error.message);
}

/** For `catch`: throws the error `to` in place of `from`, and any other error as it is. */
export function remapErrno(from: Errno, to: Errno): (error: unknown) => never {
  return (error) => {
    const found = errnoOf(error);
    throw found?.errno === from ? new ErrnoError(to, found.message) : error;
  };
}
