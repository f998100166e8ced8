import { FailureError } from '@rfs/base/failure';
import { type ExceptionCode, failure, type Subcode } from '@rfs/protocol/exceptions';

/**
 * Creates the error with which an operation on a replica is refused. Refusals do not occur per packet, so the cost of
 * throwing does not matter.
 */
export function refusal(code: ExceptionCode, message: string, subcode?: Subcode): FailureError {
  return new FailureError(failure(code, message, subcode));
}
