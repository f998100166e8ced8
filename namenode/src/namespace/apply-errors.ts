import { MalformedBytes } from '@rfs/base/bytes';
import { type Failure, isDefect } from '@rfs/base/failure';
import { type ExceptionCode, failure } from '@rfs/protocol/exceptions';

/**
 * V8's errors for its stack and collection limits. Whether these occur depends on the process, not on the log entry.
 */
const PROCESS_LIMIT = /call stack size|maximum size exceeded/i;

/**
 * True for an error that a log entry causes deterministically on every namenode, and that may therefore become the
 * entry's refusal. Any other error must stop this namenode: if it rejected an entry that the others execute, their
 * states would diverge permanently.
 * @param isDecoded true once the command was decoded. Any later malformed bytes come from this namenode's store
 */
export function isDeterministicApplyError(error: unknown, isDecoded: boolean): error is Error {
  if (error instanceof MalformedBytes) return !isDecoded;
  return isDefect(error) && !PROCESS_LIMIT.test(error.message);
}

/**
 * The refusal for a command that triggers a bug in this program. If the node stopped instead, all namenodes would stop
 * permanently, because every restart would apply the same entry again. So the entry is refused and has no effect.
 */
export function applyErrorRefusal(error: Error): Failure<ExceptionCode> {
  return failure('IOException', `The namenode could not do this because of an internal error: ${error.message}`);
}

/** Aborts the transaction of a batch in which an entry has triggered a bug. */
export class EntryDefect extends Error {
  override readonly name = 'EntryDefect';
  /** The log index of the entry. */
  readonly index: number;
  override readonly cause: Error;

  constructor(index: number, cause: Error) {
    super(cause.message);
    this.index = index;
    this.cause = cause;
  }
}
