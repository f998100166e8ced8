import { maxOf } from '@rfs/base/collections';
import { FailureError, isFailure } from '@rfs/base/failure';
import { hasSubcode } from '@rfs/protocol/exceptions';
import type {
  ContentSummaryProto,
  DirectoryListingProto,
  HdfsFileStatusProto,
  QuotaUsageProto,
} from '@rfs/protocol/messages';
import type { RequestOf, ResponseOf } from '@rfs/protocol/service';
import type { FederationSharedDirectory } from '../../namespace/index.js';
import { settleAllTasks, type Task } from '../../runtime/index.js';
import { callEachNameservice, mergeSortedPages, type ScatterGatherContext, sumResponseField } from './scatter.js';

type StatusMethod = 'getFileInfo' | 'getFileLinkInfo' | 'getLocatedFileInfo';

/** The merged status of a spread directory. Each owner counts its own children and the shared ones. */
export function* federatedDirectoryStatus(
  scatter: ScatterGatherContext,
  method: StatusMethod,
  request: RequestOf<StatusMethod>,
  directory: FederationSharedDirectory,
): Task<ResponseOf<StatusMethod>> {
  const responses = yield* callEachNameservice(scatter, directory.owners, method, request);
  const statuses = responses.flatMap(({ fs }) => fs ?? []);
  return { fs: statuses.length === 0 ? undefined : joinStatuses(statuses, directory) };
}

function joinStatuses(
  statuses: readonly HdfsFileStatusProto[],
  { children }: FederationSharedDirectory,
): HdfsFileStatusProto {
  return {
    ...(statuses[0] as HdfsFileStatusProto),
    childrenNum: sumResponseField(statuses, 'childrenNum') - (statuses.length - 1) * children.size,
    modification_time: maxOf(statuses.map((status) => status.modification_time)),
  };
}

/**
 * Whether a spread directory is in the target of a mirror. All owners have its attributes, so the first response is
 * used.
 */
export function* federatedMirrorTargetCheck(
  scatter: ScatterGatherContext,
  request: RequestOf<'rfsIsInMirrorTarget'>,
  { owners }: FederationSharedDirectory,
): Task<ResponseOf<'rfsIsInMirrorTarget'>> {
  const [first] = yield* callEachNameservice(scatter, owners, 'rfsIsInMirrorTarget', request);
  return { result: first?.result === true };
}

/** Sets the times of a spread directory on every owner, because reads return the newest time among the owners. */
export function* federatedSetTimes(
  scatter: ScatterGatherContext,
  request: RequestOf<'setTimes'>,
  { owners }: FederationSharedDirectory,
): Task<ResponseOf<'setTimes'>> {
  yield* callEachNameservice(scatter, owners, 'setTimes', request);
  return {};
}

/** A listing page of a directory that is spread or contains shared directories. */
export function* federatedDirectoryListing(
  scatter: ScatterGatherContext,
  request: RequestOf<'getListing'>,
  directory: FederationSharedDirectory,
): Task<ResponseOf<'getListing'>> {
  const responses = yield* callEachNameservice(scatter, directory.owners, 'getListing', request);
  const { partialListing, remainingEntries } = joinPages(responses.flatMap(({ dirList }) => dirList ?? []));
  const shared = partialListing.flatMap((status, at) => {
    const child = directory.children.get(Buffer.from(status.path).toString());
    return child === undefined ? [] : [{ child, at }];
  });
  const statuses = yield* settleAllTasks(shared.map(({ child }) => ownersStatus(scatter, child)));
  for (const [position, { at }] of shared.entries()) {
    const status = statuses[position];
    if (isFailure(status) && hasSubcode(status, 'NOT_HERE')) throw new FailureError(status);
    const copy = partialListing[at] as HdfsFileStatusProto;
    // If the owner is down, list the local copy, which lacks only the modification time and the number of children.
    if (status !== undefined && !isFailure(status) && status.fileId === copy.fileId)
      partialListing[at] = { ...status, path: copy.path };
  }
  return { dirList: { partialListing, remainingEntries } };
}

function* ownersStatus(
  scatter: ScatterGatherContext,
  directory: FederationSharedDirectory,
): Task<HdfsFileStatusProto | undefined> {
  const statuses: HdfsFileStatusProto[] = [];
  for (const owner of directory.owners) {
    const { fs } = yield* scatter.request(owner, 'getFileInfo', { src: directory.path });
    if (fs === undefined) return undefined;
    statuses.push(fs);
  }
  return joinStatuses(statuses, directory);
}

/**
 * Merges listing pages. Shared directories appear in the pages of all owners, so `remainingEntries` may count them more
 * than once until the last page.
 */
function joinPages(pages: readonly DirectoryListingProto[]): DirectoryListingProto {
  const elsewhere = sumResponseField(pages, 'remainingEntries');
  const { entries, leftOut } = mergeSortedPages(
    pages.map((page) => ({ entries: page.partialListing, hasMore: page.remainingEntries > 0 })),
    (a, b) => Buffer.compare(a.path, b.path),
    elsewhere === 0 ? Number.POSITIVE_INFINITY : undefined,
  );
  return { partialListing: entries, remainingEntries: elsewhere + leftOut };
}

/**
 * The content summary of a divided directory, summed over all nameservices with entries below it. Such a directory has
 * no quota.
 */
export function* federatedContentSummary(
  scatter: ScatterGatherContext,
  request: RequestOf<'getContentSummary'>,
  directory: FederationSharedDirectory,
): Task<ResponseOf<'getContentSummary'>> {
  const { owners, copies } = below(directory);
  const responses = yield* callEachNameservice(scatter, owners, 'getContentSummary', request);
  const summaries = responses.map(({ summary }) => summary);
  return {
    summary: {
      ...(summaries[0] as ContentSummaryProto),
      length: sumResponseField(summaries, 'length'),
      fileCount: sumResponseField(summaries, 'fileCount'),
      directoryCount: sumResponseField(summaries, 'directoryCount') - copies,
      spaceConsumed: sumResponseField(summaries, 'spaceConsumed'),
      typeQuotaInfos: summaries.map(({ typeQuotaInfos }) => typeQuotaInfos).reduce(addTypes),
      snapshotLength: sumResponseField(summaries, 'snapshotLength'),
      snapshotFileCount: sumResponseField(summaries, 'snapshotFileCount'),
      snapshotDirectoryCount: sumResponseField(summaries, 'snapshotDirectoryCount'),
      snapshotSpaceConsumed: sumResponseField(summaries, 'snapshotSpaceConsumed'),
    },
  };
}

/** The quota usage of a divided directory, summed as in `federatedContentSummary`. */
export function* federatedQuotaUsage(
  scatter: ScatterGatherContext,
  request: RequestOf<'getQuotaUsage'>,
  directory: FederationSharedDirectory,
): Task<ResponseOf<'getQuotaUsage'>> {
  const { owners, copies } = below(directory);
  const responses = yield* callEachNameservice(scatter, owners, 'getQuotaUsage', request);
  const usages = responses.map(({ usage }) => usage);
  return {
    usage: {
      ...(usages[0] as QuotaUsageProto),
      fileAndDirectoryCount: sumResponseField(usages, 'fileAndDirectoryCount') - copies,
      spaceConsumed: sumResponseField(usages, 'spaceConsumed'),
      typeQuotaInfos: usages.map(({ typeQuotaInfos }) => typeQuotaInfos).reduce(addTypes),
    },
  };
}

/**
 * The nameservices with entries at or below a directory, and the number of directories that their sums count more than
 * once, because each nameservice has a copy of every shared directory.
 */
function below(directory: FederationSharedDirectory): { owners: number[]; copies: number } {
  const owners = directory.ownersBelow;
  return { owners, copies: (owners.length - 1) * directory.subtree().length };
}

type TypeInfos = ResponseOf<'getQuotaUsage'>['usage']['typeQuotaInfos'];

function addTypes(some: TypeInfos, others: TypeInfos): TypeInfos {
  if (some === undefined || others === undefined) return some ?? others;
  const sums = new Map(some.typeQuotaInfo.map((info) => [info.type, info]));
  for (const info of others.typeQuotaInfo) {
    sums.set(info.type, { ...info, consumed: info.consumed + (sums.get(info.type)?.consumed ?? 0) });
  }
  return { typeQuotaInfo: [...sums.values()] };
}
