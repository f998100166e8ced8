import { FailureError } from '@rfs/base/failure';
import { type ExceptionCode, type FailureSubcode, failure } from '@rfs/protocol/exceptions';

/**
 * Creates the error with which an operation on a replica is refused. Refusals do not occur per packet, so the cost of
 * throwing does not matter.
 */
export function refusalError(code: ExceptionCode, message: string, subcode?: FailureSubcode): FailureError {
  return new FailureError(failure(code, message, subcode));
}
