import { ByteReader, ByteWriter, MalformedBytes } from '@rfs/base/bytes';
import { crc32c } from '@rfs/base/checksum';
import { type Failure, isFailure } from '@rfs/base/failure';
import { failure, javaClassOf } from '@rfs/protocol/exceptions';
import type {
  BatchedDirectoryListingProto,
  DirectoryListingProto,
  GetBatchedListingRequestProto,
  GetBatchedListingResponseProto,
} from '@rfs/protocol/messages';
import type { Steps } from '../../runtime/index.js';
import type { AuditLineFields } from '../audit/rule.js';

const NO_BYTES = new Uint8Array(0);

/** A page of one path; undefined when the path does not exist. */
export type ListedPage = DirectoryListingProto | undefined | Failure;

/** What to list: a path, and the name after which its page starts. */
type PageRequest = [path: string, after: string];

interface Position {
  readonly path: number;
  readonly after: string;
}

/**
 * Lists several directories in one response, until it has `limit` entries or located blocks. More than `maxPaths` paths are refused. Each
 * path can have its own refusal. The position for the next page is opaque to clients, and a checksum binds it to the
 * same paths (FSNamesystem.getBatchedListing).
 */
export function* batchedListing(
  request: GetBatchedListingRequestProto,
  maxPaths: number,
  limit: number,
  list: (...wanted: PageRequest) => Steps<ListedPage>,
): Steps<GetBatchedListingResponseProto | Failure> {
  const pages = batchedListingSteps(request, maxPaths, limit);
  let step = pages.next();
  while (!step.done) step = pages.next(yield* list(...step.value));
  return step.value;
}

/** Like `batchedListing`, for a caller that must wait for pages. Yields what to list, and is resumed with the page. */
export function* batchedListingSteps(
  request: GetBatchedListingRequestProto,
  maxPaths: number,
  limit: number,
): Generator<PageRequest, GetBatchedListingResponseProto | Failure, ListedPage> {
  const { paths } = request;
  if (paths.length > maxPaths) {
    return failure('IllegalArgumentException', `Too many source paths (${paths.length} > ${maxPaths})`);
  }
  const start = readPosition(paths, request.startAfter);
  if (isFailure(start)) return start;
  const listings: BatchedDirectoryListingProto[] = [];
  let entries = 0;
  for (let at = start.path; at < paths.length; at++) {
    const path = paths[at] as string;
    const page = (yield [path, at === start.path ? start.after : '']) ?? noSuchPath(path);
    if (isFailure(page)) {
      const exception = { className: javaClassOf(page.code), message: page.message };
      listings.push({ partialListing: [], parentIdx: at, exception });
      continue;
    }
    const { partialListing, remainingEntries } = page;
    listings.push({ partialListing, parentIdx: at, exception: undefined });
    for (const { locations } of partialListing) entries += Math.max(1, locations?.blocks.length ?? 0);
    if (remainingEntries > 0) {
      const last = partialListing.at(-1)?.path ?? NO_BYTES;
      return { listings, hasMore: true, startAfter: writePosition(paths, at, last) };
    }
    if (entries >= limit && at + 1 < paths.length) {
      return { listings, hasMore: true, startAfter: writePosition(paths, at + 1, NO_BYTES) };
    }
  }
  return { listings, hasMore: false, startAfter: NO_BYTES };
}

function noSuchPath(path: string): Failure {
  return failure('FileNotFoundException', `Path ${path} does not exist`);
}

function checksum(paths: readonly string[]): number {
  return crc32c(Buffer.from(paths.join('\0'), 'utf8'));
}

function writePosition(paths: readonly string[], path: number, after: Uint8Array): Uint8Array {
  const writer = new ByteWriter(16 + after.length);
  writer.uint32(checksum(paths));
  writer.uint32(path);
  writer.bytes(after);
  return writer.copy();
}

function readPosition(paths: readonly string[], bytes: Uint8Array): Position | Failure {
  if (bytes.length === 0) return { path: 0, after: '' };
  try {
    const reader = new ByteReader(bytes);
    if (reader.uint32() === checksum(paths)) return { path: reader.uint32(), after: reader.utf8(reader.remaining) };
  } catch (error) {
    if (!(error instanceof MalformedBytes)) throw error;
  }
  return failure('IllegalArgumentException', 'The listing was started with other paths');
}

/**
 * HDFS writes an audit line for each path that was refused, and then one for each path of the response, except the last
 * one if there is more to list (FSNamesystem.getBatchedListing).
 */
export function batchedListingAuditLines(
  { paths }: GetBatchedListingRequestProto,
  { listings, hasMore }: GetBatchedListingResponseProto,
): AuditLineFields[] {
  const refused = listings.filter(({ exception }) => exception?.className.endsWith('.AccessControlException'));
  const whole = hasMore ? listings.slice(0, -1) : listings;
  return [
    ...refused.map(({ parentIdx }) => ({ allowed: false, source: paths[parentIdx] as string })),
    ...whole.map(({ parentIdx }) => ({ allowed: true, source: paths[parentIdx] as string })),
  ];
}
