import { isFailure, orThrow } from '@rfs/base/failure';
import type { ClientMethod, RequestOf, ResponseOf } from '@rfs/protocol/service';
import type { SharedDirectory } from '../../namespace/index.js';
import { settleAll, type Task } from '../../runtime/index.js';
import { dividedListing, dividedSummary, dividedUsage, spreadStatus } from './directories.js';
import { ANY_EPOCH, everyNameservice, type Parts } from './parts.js';

/** Answers one call from the answers of several nameservices. */
export type Gathering = (parts: Parts) => Task<unknown>;

/** The calls about a directory that is divided among nameservices. */
const OF_DIRECTORIES: {
  readonly [M in ClientMethod]?: (
    parts: Parts,
    request: RequestOf<M>,
    directory: SharedDirectory,
  ) => Task<ResponseOf<M>>;
} = {
  getFileInfo: (parts, request, directory) => spreadStatus(parts, 'getFileInfo', request, directory),
  getFileLinkInfo: (parts, request, directory) => spreadStatus(parts, 'getFileLinkInfo', request, directory),
  getLocatedFileInfo: (parts, request, directory) => spreadStatus(parts, 'getLocatedFileInfo', request, directory),
  getListing: dividedListing,
  getContentSummary: dividedSummary,
  getQuotaUsage: dividedUsage,
};

/** The calls about the whole filesystem. */
const OF_FILESYSTEM: { readonly [M in ClientMethod]?: (parts: Parts, request: RequestOf<M>) => Task<ResponseOf<M>> } = {
  renewLease: (parts, request) => tellAll(parts, 'renewLease', request),
  reportBadBlocks: (parts, request) => tellAll(parts, 'reportBadBlocks', request),
};

/** Undefined for a call that one nameservice answers. `directory` is undefined for a call without a path. */
export function gatheringOf(
  method: ClientMethod,
  request: unknown,
  directory: SharedDirectory | undefined,
): Gathering | undefined {
  const gather = (directory === undefined ? OF_FILESYSTEM : OF_DIRECTORIES)[method] as
    | ((parts: Parts, request: unknown, directory: SharedDirectory | undefined) => Task<unknown>)
    | undefined;
  return gather && ((parts) => gather(parts, request, directory));
}

/** One nameservice that is down does not stop the others. When it is back, its leases count as renewed, and readers report again. */
function* tellAll<M extends ClientMethod>(parts: Parts, method: M, request: RequestOf<M>): Task<ResponseOf<M>> {
  const answers = yield* settleAll(everyNameservice(parts).map((each) => parts.ask(each, method, request, ANY_EPOCH)));
  const denied = answers.find((answer) => isFailure(answer) && answer.code === 'AccessControlException');
  return orThrow(denied ?? answers.find((answer) => !isFailure(answer)) ?? (answers[0] as ResponseOf<M>));
}
