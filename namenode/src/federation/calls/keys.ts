import { compareUtf8 } from '@rfs/base/bytes';
import { maxOf } from '@rfs/base/collections';
import { FailureError, isFailure } from '@rfs/base/failure';
import { hasSubcode } from '@rfs/protocol/exceptions';
import type { RfsEntryProto } from '@rfs/protocol/messages';
import type { RequestOf, ResponseOf } from '@rfs/protocol/service';
import { InodeKind, type SharedDirectory } from '../../namespace/index.js';
import { settle, type Task } from '../../runtime/index.js';
import { joinSorted, requestEach, type Scatter, sumOf } from './scatter.js';

/** The merged entry of a spread directory, for the S3 gateway. */
export function* spreadEntry(
  scatter: Scatter,
  request: RequestOf<'rfsGetEntry'>,
  { owners, children }: SharedDirectory,
): Task<ResponseOf<'rfsGetEntry'>> {
  const responses = yield* requestEach(scatter, owners, 'rfsGetEntry', request);
  const entries = responses.flatMap(({ entry }) => entry ?? []);
  const childCount = sumOf(entries, 'childCount') - (entries.length - 1) * children.size;
  const modifiedMs = maxOf(entries.map((entry) => entry.modifiedMs));
  return { entry: entries[0] && { ...entries[0], childCount, modifiedMs } };
}

/** A listing page of a divided directory, in S3 key order. */
export function* dividedKeys(
  scatter: Scatter,
  request: RequestOf<'rfsListEntries'>,
  directory: SharedDirectory,
): Task<ResponseOf<'rfsListEntries'>> {
  const { limit, query } = request.range;
  const responses = yield* requestEach(scatter, directory.owners, 'rfsListEntries', request);
  const pages = responses.flatMap(({ page }) => page ?? []);
  const { entries, hasMore } = joinSorted(pages, (a, b) => compareUtf8(keyOf(a), keyOf(b)), Math.max(1, limit));
  for (const [at, copy] of entries.entries()) {
    const child = directory.children.get(copy.name);
    if (child === undefined) continue;
    const found = yield* settle(spreadEntry(scatter, { src: child.path, query }, child));
    if (isFailure(found) && hasSubcode(found, 'NOT_HERE')) throw new FailureError(found);
    // If its owner is down, the directory must not appear empty, because S3 has no empty prefixes.
    const { childCount = 1, modifiedMs = copy.modifiedMs } = (isFailure(found) ? undefined : found.entry) ?? {};
    entries[at] = { ...copy, childCount, modifiedMs };
  }
  return { page: { entries, hasMore } };
}

function keyOf({ name, fileType }: RfsEntryProto): string {
  return fileType === InodeKind.DIRECTORY ? `${name}/` : name;
}
