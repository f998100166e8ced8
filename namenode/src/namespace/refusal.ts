import type { Failure } from '@rfs/base/failure';
import type { ExceptionCode } from '@rfs/protocol/exceptions';
import { failure } from '@rfs/protocol/exceptions';

/** A refusal from the exception table. */
export type Refusal = Failure<ExceptionCode>;

/**
 * The refusal of FSNamesystem.newSafemodeException, but without the host name, which would be different on every
 * namenode.
 */
export function safeModeRefusal(what: string, tip: string): Refusal {
  return failure('SafeModeException', `${what}. Name node is in safe mode.\n${tip}`, 'SAFE_MODE');
}

/** The refusal of any call before the log has created the filesystem. */
export function notBootstrappedRefusal(): Failure<ExceptionCode> {
  return failure('RetriableException', 'the filesystem has not been bootstrapped');
}
