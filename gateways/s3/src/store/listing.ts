import { compareUtf8 } from '@rfs/base/bytes';
import { forEachConcurrently } from '@rfs/base/collections';
import { pause } from '@rfs/base/env';
import { isStagingName } from '@rfs/protocol/attributes';
import type { RfsEntryProto } from '@rfs/protocol/messages';
import { isRefusal, succeedsUnlessRefused } from '../errors/index.js';
import { type Bucket, isDirectory, keySegmentOf, successorKey } from './bucket.js';
import { invalidKeyReason, MAX_KEY_BYTES } from './keys.js';
import { entryToS3Object, LISTING_XATTRS, objectWithVisibleLength, type S3Object } from './objects.js';
import { removeStagedIfAbandoned } from './staging.js';

export interface ListQuery {
  readonly prefix: string;
  /** Empty for none. */
  readonly delimiter: string;
  /** Only keys and common prefixes that are greater. */
  readonly marker: string;
  readonly maxKeys: number;
}

export interface Listing {
  readonly objects: S3Object[];
  readonly commonPrefixes: string[];
  /** The marker for the next page, if there is more. */
  nextMarker: string | undefined;
}

/** Sorts after any name. U+10FFFF is a Unicode noncharacter. */
const END = '\u{10ffff}'.repeat(4);
/** The minimum page size requested from the namenode, since some entries may be hidden or share a common prefix. */
const MIN_PAGE_ENTRIES = 32;
/** The number of files under construction whose lengths a listing requests from datanodes concurrently. */
const PARALLEL_OPENS = 16;
/**
 * How long one page waits for the lengths from datanodes. A file whose datanodes are unresponsive must not block the
 * listing of its bucket.
 */
const OPENS_TIMEOUT_MS = 3000;

/** The start of a key up to its first delimiter after the prefix, if it has one. */
export function commonPrefixOf(
  key: string,
  { prefix, delimiter }: Pick<ListQuery, 'prefix' | 'delimiter'>,
): string | undefined {
  const at = delimiter === '' || !key.startsWith(prefix) ? -1 : key.indexOf(delimiter, prefix.length);
  return at < 0 ? undefined : key.slice(0, at + delimiter.length);
}

/** The key of the directory that has all keys with this prefix. Undefined when no such key can exist. */
export function directoryOfPrefix(prefix: string): string | undefined {
  const key = prefix.slice(0, prefix.lastIndexOf('/') + 1);
  return Buffer.byteLength(prefix) > MAX_KEY_BYTES || (key !== '' && invalidKeyReason(key) !== undefined)
    ? undefined
    : key;
}

/** One page of objects in the order of their keys' bytes. Throws NoSuchBucket. */
export async function listObjects(bucket: Bucket, query: ListQuery): Promise<Listing> {
  const walk = new KeyWalk(bucket, query);
  const directoryKey = directoryOfPrefix(query.prefix);
  if (directoryKey !== undefined && query.maxKeys > 0) await walk.start(directoryKey);
  if (walk.count === 0) await bucket.require();
  return { ...walk.listing, objects: await withVisibleLengths(bucket, walk.listing.objects) };
}

/** True if a listing of this directory has an object, or if the user may not find out. */
export async function mayHaveObjects(bucket: Bucket, directoryKey: string): Promise<boolean> {
  const walk = new KeyWalk(bucket, { prefix: directoryKey, delimiter: '', marker: '', maxKeys: 1 });
  return !(await succeedsUnlessRefused(walk.start(directoryKey), 'AccessControlException')) || walk.count > 0;
}

/** A file whose datanodes do not respond in time keeps the length that the namenode knows. */
async function withVisibleLengths(bucket: Bucket, listed: readonly S3Object[]): Promise<S3Object[]> {
  const objects = [...listed];
  const open = [...listed.entries()].filter(([, { entry }]) => entry.isOpen);
  if (open.length === 0) return objects;
  const end = new AbortController();
  const lookups = forEachConcurrently(open, PARALLEL_OPENS, async ([at, object]) => {
    const visible = await objectWithVisibleLength(bucket, object);
    end.signal.throwIfAborted();
    objects[at] = visible;
  });
  const timeout = pause(bucket.env.clock, OPENS_TIMEOUT_MS, end.signal);
  await Promise.race([lookups, timeout]).finally(() => end.abort());
  return objects;
}

/** A depth-first walk. It reads no directory that lies before the marker, or below a common prefix that is known to exist. */
class KeyWalk {
  readonly listing: Listing = { objects: [], commonPrefixes: [], nextMarker: undefined };
  count = 0;
  private readonly bucket: Bucket;
  private readonly query: ListQuery;
  /** The last key or common prefix so far, and the least key that may follow it. */
  private last = '';
  private bound = '';

  constructor(bucket: Bucket, query: ListQuery) {
    this.bucket = bucket;
    this.query = query;
    if (query.marker !== '') this.advance(query.marker);
  }

  async start(directoryKey: string): Promise<void> {
    if (directoryKey !== '') {
      const entry = await this.bucket.entry(directoryKey, LISTING_XATTRS);
      if (entry === undefined || !isDirectory(entry)) return;
      if (directoryKey === this.query.prefix) this.offer(directoryKey, entry);
    }
    await this.walk(directoryKey, this.query.prefix.slice(directoryKey.length));
  }

  private async walk(directoryKey: string, prefix: string): Promise<void> {
    const { bucket, query } = this;
    for (let from = ''; this.wantsKeysBelow(directoryKey);) {
      const rest = this.bound.startsWith(directoryKey) ? this.bound.slice(directoryKey.length) : '';
      const skipTo = rest.slice(0, rest.indexOf('/') + 1 || rest.length);
      if (compareUtf8(skipTo, from) > 0) from = skipTo;
      const limit = Math.max(query.maxKeys - this.count + 1, MIN_PAGE_ENTRIES);
      const range = { query: { xattrNames: LISTING_XATTRS, probesFiles: query.delimiter !== '' }, prefix, from, limit };
      const page = await bucket.client.entries.page(bucket.pathOf(directoryKey), range);
      for (const entry of page?.entries ?? []) {
        if (this.listing.nextMarker !== undefined) return;
        const key = directoryKey + keySegmentOf(entry);
        if (isStagingName(entry.name)) await removeStagedIfAbandoned(bucket, directoryKey, entry);
        else {
          this.offer(key, entry);
          if (entry.childCount > 0 && this.wantsKeysBelow(key)) await this.descend(key, entry);
        }
      }
      if (!page?.hasMore) return;
      from = successorKey(keySegmentOf(page.entries.at(-1)!));
    }
  }

  private async descend(directoryKey: string, entry: RfsEntryProto): Promise<void> {
    try {
      await this.walk(directoryKey, '');
    } catch (error) {
      // A common prefix is listed also for a user who may not look below it.
      const isPrefix = commonPrefixOf(directoryKey, this.query) !== undefined;
      if (!isPrefix || !isRefusal(error, 'AccessControlException')) throw error;
      this.offer(directoryKey, { ...entry, mayLackFiles: undefined });
    }
  }

  private wantsKeysBelow(directoryKey: string): boolean {
    return this.listing.nextMarker === undefined && compareUtf8(directoryKey + END, this.bound) > 0;
  }

  private offer(key: string, entry: RfsEntryProto): void {
    if (compareUtf8(key, this.bound) < 0) return;
    const object = entryToS3Object(key, entry);
    const commonPrefix = commonPrefixOf(key, this.query);
    // The children may all be unfinished uploads. If that is possible, the first object below offers the common prefix.
    if (object === undefined && (commonPrefix === undefined || entry.childCount === 0 || entry.mayLackFiles)) return;
    if (this.count === this.query.maxKeys) {
      this.listing.nextMarker = this.last;
      return;
    }
    if (commonPrefix !== undefined) this.listing.commonPrefixes.push(commonPrefix);
    else this.listing.objects.push(object as S3Object);
    this.count++;
    this.advance(key);
  }

  private advance(key: string): void {
    const commonPrefix = commonPrefixOf(key, this.query);
    this.last = commonPrefix ?? key;
    this.bound = commonPrefix === undefined ? successorKey(key) : commonPrefix + END;
  }
}
