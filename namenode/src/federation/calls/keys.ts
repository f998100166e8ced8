import { compareUtf8 } from '@rfs/base/bytes';
import { maxOf } from '@rfs/base/collections';
import { FailureError, isFailure } from '@rfs/base/failure';
import { hasSubcode } from '@rfs/protocol/exceptions';
import type { RfsEntryProto } from '@rfs/protocol/messages';
import type { RequestOf, ResponseOf } from '@rfs/protocol/service';
import { InodeKind, type SharedDirectory } from '../../namespace/index.js';
import { settle, type Task } from '../../runtime/index.js';
import { askEach, joinSorted, type Scatter, sumOf } from './parts.js';

/** The entry of a spread directory, as the S3 gateway asks for it. */
export function* spreadEntry(
  parts: Scatter,
  request: RequestOf<'rfsGetEntry'>,
  { owners, children }: SharedDirectory,
): Task<ResponseOf<'rfsGetEntry'>> {
  const answers = yield* askEach(parts, owners, 'rfsGetEntry', request);
  const entries = answers.flatMap(({ entry }) => entry ?? []);
  const childCount = sumOf(entries, 'childCount') - (entries.length - 1) * children.size;
  const modifiedMs = maxOf(entries.map((entry) => entry.modifiedMs));
  return { entry: entries[0] && { ...entries[0], childCount, modifiedMs } };
}

/** A page of a divided directory in the order of S3's keys. */
export function* dividedKeys(
  parts: Scatter,
  request: RequestOf<'rfsListEntries'>,
  directory: SharedDirectory,
): Task<ResponseOf<'rfsListEntries'>> {
  const { limit, query } = request.range;
  const answers = yield* askEach(parts, directory.owners, 'rfsListEntries', request);
  const pages = answers.flatMap(({ page }) => page ?? []);
  const { entries, hasMore } = joinSorted(pages, (a, b) => compareUtf8(keyOf(a), keyOf(b)), Math.max(1, limit));
  for (const [at, copy] of entries.entries()) {
    const child = directory.children.get(copy.name);
    if (child === undefined) continue;
    const found = yield* settle(spreadEntry(parts, { src: child.path, query }, child));
    if (isFailure(found) && hasSubcode(found, 'NOT_HERE')) throw new FailureError(found);
    // Without its owner, the directory must not look empty: S3 has no empty prefixes.
    const { childCount = 1, modifiedMs = copy.modifiedMs } = (isFailure(found) ? undefined : found.entry) ?? {};
    entries[at] = { ...copy, childCount, modifiedMs };
  }
  return { page: { entries, hasMore } };
}

function keyOf({ name, fileType }: RfsEntryProto): string {
  return fileType === InodeKind.DIRECTORY ? `${name}/` : name;
}
