import { ByteWriter } from '@rfs/base/bytes';
import { RingBuffer } from '@rfs/base/collections';
import { encodeGetListingResponseProto } from '@rfs/protocol/messages';
import { type Directory, ecPolicyOf, InodeFlag, type Listing, storagePolicyOf } from '../../namespace/index.js';
import { toDirectoryListingProto } from '../proto-conversion/statuses.js';

/** The maximum number of bytes of all pages together. An entry needs about 70. */
const MAX_BYTES = 16 * 1024 * 1024;
/** Memory that a page needs in addition to its bytes. Clients can request any number of empty pages. */
const PAGE_BYTES = 500;

/** An encoded page of a directory. */
interface ListingPage {
  /** GetListingResponseProto */
  readonly bytes: Uint8Array;
  /** The attributes that the entries inherited when the page was built. An ancestor may change them without notice. */
  readonly inherited: number;
}

/** Encodes a page. The writer's content is lost. */
function encodePage(writer: ByteWriter, directory: Directory, listing: Listing): ListingPage {
  writer.reset();
  encodeGetListingResponseProto(writer, { dirList: toDirectoryListingProto(listing) });
  return { bytes: writer.copy(), inherited: inheritedIn(directory) };
}

/** The pages of one directory by the name after which they start. */
type Pages = Map<string, ListingPage>;

/** It does not refer to the directory, which would keep a deleted or evicted one in memory with its cached children. */
interface Cached {
  readonly pages: Pages;
  readonly after: string;
  readonly page: ListingPage;
}

/**
 * Keeps encoded pages of listings with their directories, until an entry changes. Jobs list the same directories again and
 * again, and reading and encoding a page costs a hundred times as much as sending it.
 */
export class ListingCache {
  private readonly kept = new RingBuffer<Cached>();
  private readonly writer = new ByteWriter(16 * 1024);
  private cachedBytes = 0;

  /** The directory's page that starts after the name `after`, if nothing has changed since it was stored. */
  get(directory: Directory, after: string): ListingPage | undefined {
    const page = (directory.pages as Pages | null)?.get(after);
    return page?.inherited === inheritedIn(directory) ? page : undefined;
  }

  /** Encodes and stores the page that starts after the name `after`. */
  put(directory: Directory, after: string, listing: Listing): ListingPage {
    const page = encodePage(this.writer, directory, listing);
    directory.pages ??= new Map();
    const pages = (directory.pages as Pages).set(after, page);
    this.kept.push({ pages, after, page });
    this.cachedBytes += sizeOf(after, page);
    while (this.cachedBytes > MAX_BYTES) this.dropOldest();
    return page;
  }

  private dropOldest(): void {
    const oldest = this.kept.shift();
    if (oldest === undefined) return;
    this.cachedBytes -= sizeOf(oldest.after, oldest.page);
    if (oldest.pages.get(oldest.after) === oldest.page) oldest.pages.delete(oldest.after);
  }
}

function sizeOf(after: string, { bytes }: ListingPage): number {
  return PAGE_BYTES + after.length * 2 + bytes.length;
}

/** The storage policy, the erasure coding policy and being in an encryption zone, as one number. */
function inheritedIn(directory: Directory): number {
  return storagePolicyOf(directory) | ((ecPolicyOf(directory)?.id ?? 0) << 8) | (Number(isEncrypted(directory)) << 16);
}

function isEncrypted(directory: Directory): boolean {
  for (let at: Directory | null = directory; at !== null; at = at.parent) {
    if ((at.flags & InodeFlag.ENCRYPTION_ZONE) !== 0) return true;
  }
  return false;
}
