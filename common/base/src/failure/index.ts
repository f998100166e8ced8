export { type Backoff, backoffDelayMs } from './backoff.js';
export { asLocalFault, isDefect } from './defect.js';
export { explainNativeLoadFailure } from './native-load.js';

/**
 * An expected refusal, returned as a value: throwing takes about 6 µs, returning 6 ns. `code` is the name of a row in
 * the exception table of `@rfs/protocol/exceptions`, which has the Java class and the HTTP status.
 */
export class Failure<Code extends string = string> {
  readonly code: Code;
  /** The human-readable message. Programs must use `code` and `subcode`. */
  readonly message: string;
  /** Distinguishes refusals with the same code (`hasSubcode` of `@rfs/protocol/exceptions`). */
  readonly subcode?: string | undefined;

  constructor(code: Code, message: string, subcode?: string) {
    this.code = code;
    this.message = message;
    this.subcode = subcode;
  }
}

/** True when an operation returned a refusal. */
export function isFailure<T>(value: T | Failure): value is Failure {
  return value instanceof Failure;
}

/** Carries a refusal as an exception, in code that may throw: the client library and the command line. */
export class FailureError extends Error {
  override readonly name = 'FailureError';
  readonly failure: Failure;

  constructor(failure: Failure) {
    super(failure.message);
    this.failure = failure;
  }
}

/** The result of an operation, in code that may throw. Throws FailureError for a refusal. */
export function orThrow<T>(result: T | Failure): T {
  if (isFailure(result)) throw new FailureError(result);
  return result;
}

/** A daemon refuses to start. The message gives the operator the reason and the remedy. */
export class StartRefused extends Error {
  override readonly name = 'StartRefused';
}

/**
 * A newer release has written data, in the log or on disk, that this program cannot read. It must stop and leave
 * everything as it is. `what` names the data with its version, and `known` the version that this program can read.
 */
export class NewerRelease extends Error {
  override readonly name = 'NewerRelease';

  constructor(what: string, known: number) {
    super(
      `${what}, but the installed release of rfs supports only version ${known}. Nothing was changed. Install the ` +
        'newer release that wrote this data',
    );
  }
}
export { HINT_LINE, summarizeMessage } from './summary.js';
