import { compareUtf8 } from '@rfs/base/bytes';
import { maxOf } from '@rfs/base/collections';
import { FailureError, isFailure } from '@rfs/base/failure';
import { hasSubcode } from '@rfs/protocol/exceptions';
import type { RfsEntryProto } from '@rfs/protocol/messages';
import type { RequestOf, ResponseOf } from '@rfs/protocol/service';
import { type FederationSharedDirectory, InodeKind } from '../../namespace/index.js';
import { settleTask, type Task } from '../../runtime/index.js';
import { callEachNameservice, mergeSortedPages, type ScatterGatherContext, sumResponseField } from './scatter.js';

/** The merged entry of a spread directory, for the S3 gateway. */
export function* federatedS3DirectoryEntry(
  scatter: ScatterGatherContext,
  request: RequestOf<'rfsGetEntry'>,
  { owners, children }: FederationSharedDirectory,
): Task<ResponseOf<'rfsGetEntry'>> {
  const responses = yield* callEachNameservice(scatter, owners, 'rfsGetEntry', request);
  const entries = responses.flatMap(({ entry }) => entry ?? []);
  const childCount = sumResponseField(entries, 'childCount') - (entries.length - 1) * children.size;
  const modifiedMs = maxOf(entries.map((entry) => entry.modifiedMs));
  return { entry: entries[0] && { ...entries[0], childCount, modifiedMs, hasOnlyFiles: undefined } };
}

/** A listing page of a divided directory, in S3 key order. */
export function* federatedS3KeyListing(
  scatter: ScatterGatherContext,
  request: RequestOf<'rfsListEntries'>,
  directory: FederationSharedDirectory,
): Task<ResponseOf<'rfsListEntries'>> {
  const { limit, query } = request.range;
  const responses = yield* callEachNameservice(scatter, directory.owners, 'rfsListEntries', request);
  const pages = responses.flatMap(({ page }) => page ?? []);
  const { entries, hasMore } = mergeSortedPages(pages, (a, b) => compareUtf8(keyOf(a), keyOf(b)), Math.max(1, limit));
  for (const [at, copy] of entries.entries()) {
    const child = directory.children.get(copy.name);
    if (child === undefined) continue;
    const found = yield* settleTask(federatedS3DirectoryEntry(scatter, { src: child.path, query }, child));
    if (isFailure(found) && hasSubcode(found, 'NOT_HERE')) throw new FailureError(found);
    // If its owner is down, the directory must not appear empty, because S3 has no empty prefixes.
    const { childCount = 1, modifiedMs = copy.modifiedMs } = (isFailure(found) ? undefined : found.entry) ?? {};
    // The copy knows only the children in its own nameservice.
    const mayLackFiles = isFailure(found) ? undefined : query.probesFiles;
    entries[at] = { ...copy, childCount, modifiedMs, mayLackFiles, hasOnlyFiles: undefined };
  }
  return { page: { entries, hasMore } };
}

function keyOf({ name, fileType }: RfsEntryProto): string {
  return fileType === InodeKind.DIRECTORY ? `${name}/` : name;
}
