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
import type { SharedDirectory } from '../../namespace/index.js';
import { settleAll, type Task } from '../../runtime/index.js';
import { askEach, joinSorted, type Scatter, sumOf } from './parts.js';

type StatusMethod = 'getFileInfo' | 'getFileLinkInfo' | 'getLocatedFileInfo';

/** The status of a spread directory. Each owner counts its own entries, and the shared ones. */
export function* spreadStatus(
  parts: Scatter,
  method: StatusMethod,
  request: RequestOf<StatusMethod>,
  directory: SharedDirectory,
): Task<ResponseOf<StatusMethod>> {
  const answers = yield* askEach(parts, directory.owners, method, request);
  const statuses = answers.flatMap(({ fs }) => fs ?? []);
  return { fs: statuses.length === 0 ? undefined : joinStatuses(statuses, directory) };
}

function joinStatuses(statuses: readonly HdfsFileStatusProto[], { children }: SharedDirectory): HdfsFileStatusProto {
  return {
    ...(statuses[0] as HdfsFileStatusProto),
    childrenNum: sumOf(statuses, 'childrenNum') - (statuses.length - 1) * children.size,
    modification_time: maxOf(statuses.map((status) => status.modification_time)),
  };
}

/** Whether a spread directory is in a mirror's target. All owners have its attributes, so the first response counts. */
export function* spreadMirrorCheck(
  parts: Scatter,
  request: RequestOf<'rfsIsInMirrorTarget'>,
  { owners }: SharedDirectory,
): Task<ResponseOf<'rfsIsInMirrorTarget'>> {
  const [first] = yield* askEach(parts, owners, 'rfsIsInMirrorTarget', request);
  return { result: first?.result === true };
}

/** The newest time among the owners counts, so each of them sets it. */
export function* spreadTimes(
  parts: Scatter,
  request: RequestOf<'setTimes'>,
  { owners }: SharedDirectory,
): Task<ResponseOf<'setTimes'>> {
  yield* askEach(parts, owners, 'setTimes', request);
  return {};
}

/** A page of a directory that is spread, or has shared directories in it. */
export function* dividedListing(
  parts: Scatter,
  request: RequestOf<'getListing'>,
  directory: SharedDirectory,
): Task<ResponseOf<'getListing'>> {
  const answers = yield* askEach(parts, directory.owners, 'getListing', request);
  const { partialListing, remainingEntries } = joinPages(answers.flatMap(({ dirList }) => dirList ?? []));
  const shared = partialListing.flatMap((status, at) => {
    const child = directory.children.get(Buffer.from(status.path).toString());
    return child === undefined ? [] : [{ child, at }];
  });
  const statuses = yield* settleAll(shared.map(({ child }) => ownersStatus(parts, child)));
  for (const [position, { at }] of shared.entries()) {
    const status = statuses[position];
    if (isFailure(status) && hasSubcode(status, 'NOT_HERE')) throw new FailureError(status);
    const copy = partialListing[at] as HdfsFileStatusProto;
    // If its owner is down, the listing shows the copy, which lacks only the time and the number of entries.
    if (status !== undefined && !isFailure(status) && status.fileId === copy.fileId)
      partialListing[at] = { ...status, path: copy.path };
  }
  return { dirList: { partialListing, remainingEntries } };
}

function* ownersStatus(parts: Scatter, directory: SharedDirectory): Task<HdfsFileStatusProto | undefined> {
  const statuses: HdfsFileStatusProto[] = [];
  for (const owner of directory.owners) {
    const { fs } = yield* parts.ask(owner, 'getFileInfo', { src: directory.path });
    if (fs === undefined) return undefined;
    statuses.push(fs);
  }
  return joinStatuses(statuses, directory);
}

/** Shared directories are in the pages of all owners. Only while there are more pages, the rest may count them twice. */
function joinPages(pages: readonly DirectoryListingProto[]): DirectoryListingProto {
  const elsewhere = sumOf(pages, 'remainingEntries');
  const { entries, leftOut } = joinSorted(
    pages.map((page) => ({ entries: page.partialListing, hasMore: page.remainingEntries > 0 })),
    (a, b) => Buffer.compare(a.path, b.path),
    elsewhere === 0 ? Number.POSITIVE_INFINITY : undefined,
  );
  return { partialListing: entries, remainingEntries: elsewhere + leftOut };
}

/** The sums over all nameservices with entries below a directory. It has no quota. */
export function* dividedSummary(
  parts: Scatter,
  request: RequestOf<'getContentSummary'>,
  directory: SharedDirectory,
): Task<ResponseOf<'getContentSummary'>> {
  const { owners, copies } = below(directory);
  const answers = yield* askEach(parts, owners, 'getContentSummary', request);
  const summaries = answers.map(({ summary }) => summary);
  return {
    summary: {
      ...(summaries[0] as ContentSummaryProto),
      length: sumOf(summaries, 'length'),
      fileCount: sumOf(summaries, 'fileCount'),
      directoryCount: sumOf(summaries, 'directoryCount') - copies,
      spaceConsumed: sumOf(summaries, 'spaceConsumed'),
      typeQuotaInfos: summaries.map(({ typeQuotaInfos }) => typeQuotaInfos).reduce(addTypes),
      snapshotLength: sumOf(summaries, 'snapshotLength'),
      snapshotFileCount: sumOf(summaries, 'snapshotFileCount'),
      snapshotDirectoryCount: sumOf(summaries, 'snapshotDirectoryCount'),
      snapshotSpaceConsumed: sumOf(summaries, 'snapshotSpaceConsumed'),
    },
  };
}

/** The same for getQuotaUsage. */
export function* dividedUsage(
  parts: Scatter,
  request: RequestOf<'getQuotaUsage'>,
  directory: SharedDirectory,
): Task<ResponseOf<'getQuotaUsage'>> {
  const { owners, copies } = below(directory);
  const answers = yield* askEach(parts, owners, 'getQuotaUsage', request);
  const usages = answers.map(({ usage }) => usage);
  return {
    usage: {
      ...(usages[0] as QuotaUsageProto),
      fileAndDirectoryCount: sumOf(usages, 'fileAndDirectoryCount') - copies,
      spaceConsumed: sumOf(usages, 'spaceConsumed'),
      typeQuotaInfos: usages.map(({ typeQuotaInfos }) => typeQuotaInfos).reduce(addTypes),
    },
  };
}

/** The nameservices with entries at or below a directory, and how many directories they count too much: each has all shared ones. */
function below(directory: SharedDirectory): { owners: number[]; copies: number } {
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
