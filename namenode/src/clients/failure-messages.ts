// Changes to the messages of failures on their way to a client.
import { Failure } from '@rfs/base/failure';
import { hasSubcode } from '@rfs/protocol/exceptions';
import type { ReplySink } from '@rfs/protocol/service';
import { isReservedInodePath } from '../namespace/index.js';

/** A sink that passes responses on, and failures after `rewrite`. */
function rewritingFailures<Response>(
  sink: ReplySink<Response>,
  rewrite: (refusal: Failure) => Failure,
): ReplySink<Response> {
  return {
    reply: (response, stateId) => sink.reply(response, stateId),
    fail: (refusal, stateId) => sink.fail(rewrite(refusal), stateId),
  };
}

/** Adds the host to refusals because of safe mode (FSNamesystem.newSafemodeException). The log cannot know it. */
export function withHostInSafeModeErrors<Response>(sink: ReplySink<Response>, hostName: string): ReplySink<Response> {
  return rewritingFailures(sink, (refusal) =>
    hasSubcode(refusal, 'SAFE_MODE')
      ? new Failure(refusal.code, `${refusal.message} NamenodeHostName:${hostName}`)
      : refusal,
  );
}

/**
 * If the request has a path below `/.reserved/.inodes`, returns a sink whose denials name only that path. Inode ids are
 * easy to guess, so the real paths in HDFS's denials would reveal the names in every directory.
 */
export function createPathRedactingSink<Response>(
  sink: ReplySink<Response>,
  request: unknown,
  user: string,
): ReplySink<Response> {
  const given = inodePathIn(request as Readonly<Record<string, unknown>>);
  if (given === undefined) return sink;
  return rewritingFailures(sink, (refusal) => redactRealPaths(refusal, given, user));
}

/** If `given` is an inode path and `refusal` a denial, returns a denial that names only that path. */
export function redactRealPaths<Code extends string>(
  refusal: Failure<Code>,
  given: string,
  user: string,
): Failure<Code> {
  if (refusal.code !== 'AccessControlException' || !isReservedInodePath(given)) return refusal;
  // Clients map the first text to ENOTDIR.
  const message = hasSubcode(refusal, 'NOT_A_DIRECTORY')
    ? `${given} (is not a directory)`
    : `Permission denied: user=${user}, inode="${given}"`;
  return new Failure(refusal.code, message, refusal.subcode);
}

function inodePathIn(request: Readonly<Record<string, unknown>>): string | undefined {
  // PERF: this runs for every call, and allocates nothing.
  for (const field in request) {
    const value = request[field];
    if (typeof value === 'string' && isReservedInodePath(value)) return value;
  }
  return undefined;
}
