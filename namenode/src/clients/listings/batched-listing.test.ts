import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Failure, isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import type {
  DirectoryListingProto,
  GetBatchedListingRequestProto,
  GetBatchedListingResponseProto,
} from '@rfs/protocol/messages';
import { batchedListingSteps, type ListedPage } from './batched-listing.js';

const NO_BYTES = new Uint8Array(0);
const LIMIT = 2;
const MAX_PATHS = 100;

const directories: Record<string, readonly string[]> = { '/a': ['1', '2', '3'], '/b': [], '/c': ['4'], '/file': [''] };

type ListingPageReader = (path: string, after: string) => ListedPage;

function batchedListing(
  request: GetBatchedListingRequestProto,
  maxPaths: number,
  limit: number,
  read: ListingPageReader,
): GetBatchedListingResponseProto | Failure {
  const steps = batchedListingSteps(request, maxPaths, limit);
  let step = steps.next();
  while (!step.done) step = steps.next(read(...step.value));
  return step.value;
}

/** Lists pages of `limit` names from the table above. */
const listing =
  (limit: number): ListingPageReader =>
  (path, after) => {
    if (path === '/secret') return failure('AccessControlException', 'Permission denied');
    const names = directories[path]?.filter((name) => name > after || name === '');
    if (names === undefined) return undefined;
    const partialListing = names.slice(0, limit).map((name) => ({ path: Buffer.from(name) }));
    return {
      partialListing,
      remainingEntries: names.length - partialListing.length,
    } as unknown as DirectoryListingProto;
  };

const list = listing(LIMIT);

/** All pages, one after another. Each page is a list of "path index: names". */
function pages(paths: string[], limit = LIMIT): string[][] {
  const all: string[][] = [];
  for (let startAfter: Uint8Array = NO_BYTES; ;) {
    const found = batchedListing({ paths, startAfter, needLocation: false }, MAX_PATHS, limit, listing(limit));
    assert.ok(!isFailure(found));
    all.push(
      found.listings.map(({ parentIdx, partialListing, exception }) => {
        const names = partialListing.map((entry) => Buffer.from(entry.path).toString());
        return `${parentIdx}: ${exception?.className ?? names.join(' ')}`;
      }),
    );
    if (!found.hasMore) return all;
    startAfter = found.startAfter;
  }
}

test('the next page continues inside a directory or at the next path, and each path has its own refusal', () => {
  assert.deepEqual(pages(['/a', '/b', '/none', '/secret', '/c']), [
    ['0: 1 2'],
    ['0: 3', '1: ', '2: java.io.FileNotFoundException', '3: org.apache.hadoop.security.AccessControlException', '4: 4'],
  ]);
  assert.deepEqual(pages(['/file', '/c', '/file']), [['0: ', '1: 4'], ['2: ']]);
  assert.deepEqual(pages([]), [[]]);
});

test('too many paths are refused, and so are positions from other listings', () => {
  const many = { paths: Array.from({ length: 101 }, () => '/b'), startAfter: NO_BYTES, needLocation: false };
  const refused = batchedListing(many, MAX_PATHS, LIMIT, list);
  assert.ok(isFailure(refused));
  assert.equal(refused.message, 'Too many source paths (101 > 100)');
  const first = batchedListing(
    { paths: ['/a', '/b'], startAfter: NO_BYTES, needLocation: false },
    MAX_PATHS,
    LIMIT,
    list,
  );
  assert.ok(!isFailure(first));
  for (const startAfter of [first.startAfter, Uint8Array.of(1)]) {
    const other = batchedListing({ paths: ['/a', '/c'], startAfter, needLocation: false }, MAX_PATHS, LIMIT, list);
    assert.ok(isFailure(other));
    assert.equal(other.code, 'IllegalArgumentException');
  }
});

test('pages of 1, 2 and 3 entries give each name once', () => {
  for (const limit of [1, 2, 3]) {
    const names = pages(['/a', '/b', '/c', '/a'], limit)
      .flat()
      .flatMap((line) => line.split(' ').slice(1));
    assert.equal(names.join(''), '1234123');
  }
});

test('located blocks count as entries, so that one response does not have the blocks of many large files', () => {
  const file = { partialListing: [{ path: NO_BYTES, locations: { blocks: Array(600) } }], remainingEntries: 0 };
  const request = { paths: Array(100).fill('/file'), startAfter: NO_BYTES, needLocation: true };
  const found = batchedListing(request, MAX_PATHS, 1000, () => file as unknown as DirectoryListingProto);
  assert.ok(!isFailure(found));
  assert.deepEqual([found.listings.length, found.hasMore], [2, true]);
});
