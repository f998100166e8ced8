import { hasErrorCode } from '@rfs/base/disk';
import type { DiskFile } from '@rfs/base/env';
import { StoreCorruption } from '@rfs/base/store';
import { addToStoreDigest, STORE_DIGEST_KEY, storeDigestMismatchError } from './digest.js';
import { damagedRowError, isRowChecksumValid, readRowChecksum, verifyAndStripRowChecksum } from './row-checksum.js';

// The offsets are those of MDB_page_header, MDB_node, MDB_meta and MDB_db in the pinned version of lmdb, on a
// little-endian machine with 64 bits.
const Page = { NUMBER: 0, TRANSACTION: 8, FLAGS: 18, LOWER: 20, UPPER: 22, OVERFLOW_PAGES: 20, CONTENT: 24 } as const;
const PageKind = { BRANCH: 1, LEAF: 2, OVERFLOW: 4, META: 8 } as const;
const Node = { FLAGS: 4, KEY_BYTES: 6, KEY: 8 } as const;
const Meta = {
  MAGIC: 24,
  VERSION: 28,
  MAP_BYTES: 40,
  FREE_TREE: 48,
  ROW_TREE: 96,
  LAST_PAGE: 144,
  TRANSACTION: 152,
  END: 160,
} as const;
const Tree = { FLAGS: 4, DEPTH: 6, ROOT: 40 } as const;
const MAGIC = 0xbeefc0de;
const VERSION = 2;
const META_PAGES = 2;
const INTEGER_KEYS = 8;
const OVERFLOW_NODE = 1;
/** The first page, the transaction and the page count of a large value. */
const OVERFLOW_REFERENCE_BYTES = 24;
const MAX_DEPTH = 32;
const MAX_MAP_BYTES = 2 ** 44;
/** The last pages of a file may be free without ever having been written. */
const MAX_UNWRITTEN_BYTES = 256 << 20;
/** A step takes about 2 ms if the pages are cached. */
const PAGES_PER_STEP = 64;

type ReadableFile = Pick<DiskFile, 'size' | 'readSync'>;
type Steps = Generator<void, void>;
/** The keys of a subtree are at least `from` and below `to`. */
type Bounds = { readonly from?: Buffer | undefined; readonly to?: Buffer | undefined };
type VisitRow = (key: Buffer, value: Buffer, bounds: Bounds) => void;

/**
 * Verifies the file of a store that is not being written, without LMDB: the structure of all used pages, the list of
 * free pages, all rows and the digest. It yields between steps, and returns the first damage.
 * @param maxBytes of a larger file, only the meta pages are verified
 */
export function* checkLmdbFile(file: ReadableFile, maxBytes: number): Generator<void, StoreCorruption | undefined> {
  try {
    const pages = new PageWalker(file);
    if (file.size() > maxBytes) return undefined;
    yield* checkRows(pages);
    yield* checkFreePages(pages);
    return undefined;
  } catch (error) {
    if (error instanceof StoreCorruption) return error;
    if (hasErrorCode(error, 'EIO')) return new StoreCorruption('the disk cannot read a page');
    throw error;
  }
}

function* checkRows(pages: PageWalker): Steps {
  let previous: Buffer | undefined;
  let difference = 0;
  yield* pages.tree(Meta.ROW_TREE, (key, value, { from, to }) => {
    if (!isRowChecksumValid(key, value)) throw damagedRowError(key);
    if ((previous && previous.compare(key) >= 0) || (from && from.compare(key) > 0) || (to && to.compare(key) <= 0))
      throw damagedRowError(key, 'is out of order');
    if (previous === undefined && key.equals(STORE_DIGEST_KEY))
      difference = readRowChecksum(verifyAndStripRowChecksum(key, value));
    else difference = addToStoreDigest(difference, -readRowChecksum(value));
    previous = key;
  });
  if (difference !== 0) throw storeDigestMismatchError();
}

/** A list has a count, and then page numbers. A negative number is the length of the run that begins with the next. */
function* checkFreePages(pages: PageWalker): Steps {
  const lists: Buffer[] = [];
  yield* pages.tree(Meta.FREE_TREE, (key, list) => {
    expect(key.length === 8 && int64(key, 0) > 0 && int64(key, 0) <= pages.transaction, 'a key of the free list');
    lists.push(list);
  });
  for (const list of lists) {
    const entry = (at: number): number => {
      expect(8 * at + 8 <= list.length, 'the length of the free list');
      return int64(list, 8 * at);
    };
    expect(entry(0) >= 0, 'the length of the free list');
    for (let at = 1; at <= entry(0); at++) {
      if (entry(at) === 0) continue;
      const count = entry(at) < 0 ? -entry(at++) : 1;
      for (let i = 0; i < count; i++) expect(pages.isUnused(entry(at) + i), 'an entry of the free list');
    }
    yield;
  }
}

/** Reads the trees of the newest transaction. All methods throw StoreCorruption. */
class PageWalker {
  readonly transaction: number;
  private readonly file: ReadableFile;
  private readonly meta: Buffer;
  private readonly pageBytes: number;
  private readonly lastPage: number;
  /** One bit for each page that was reached. */
  private readonly used: Uint8Array;
  private pageCount = 0;

  constructor(file: ReadableFile) {
    this.file = file;
    const even = this.read(0, Meta.END);
    this.pageBytes = even.readUInt32LE(Meta.FREE_TREE);
    const odd = this.read(this.pageBytes, Meta.END);
    for (const meta of [even, odd]) expect(this.isMeta(meta), 'a meta page');
    const distance = int64(odd, Meta.TRANSACTION) - int64(even, Meta.TRANSACTION);
    this.meta = distance > 0 ? odd : even;
    this.transaction = int64(this.meta, Meta.TRANSACTION);
    expect(Math.abs(distance) <= 1 && this.transaction % 2 === Number(distance > 0), 'the number of a transaction');
    this.lastPage = int64(this.meta, Meta.LAST_PAGE);
    expect(this.lastPage > 0 && this.lastPage * this.pageBytes < file.size() + MAX_UNWRITTEN_BYTES, 'the page count');
    this.used = new Uint8Array((this.lastPage >>> 3) + 1);
  }

  isUnused(number: number): boolean {
    return number >= META_PAGES && number <= this.lastPage && (this.used[number >>> 3]! & (1 << (number & 7))) === 0;
  }

  /** Visits the rows of the tree that the meta page describes at this offset. */
  *tree(at: number, visit: VisitRow): Steps {
    const root = int64(this.meta, at + Tree.ROOT);
    const depth = this.meta.readUInt16LE(at + Tree.DEPTH);
    expect(depth <= MAX_DEPTH && (depth === 0) === (root === -1), 'the root of a tree');
    if (depth > 0) yield* this.subtree(root, depth, {}, visit);
  }

  private isMeta(meta: Buffer): boolean {
    const mapBytes = int64(meta, Meta.MAP_BYTES);
    return (
      this.pageBytes > Meta.END &&
      meta.readUInt16LE(Page.FLAGS) === PageKind.META &&
      meta.readUInt32LE(Meta.MAGIC) === MAGIC &&
      meta.readUInt32LE(Meta.VERSION) === VERSION &&
      meta.readUInt32LE(Meta.FREE_TREE) === this.pageBytes &&
      meta.readUInt16LE(Meta.FREE_TREE + Tree.FLAGS) === INTEGER_KEYS &&
      meta.readUInt16LE(Meta.ROW_TREE + Tree.FLAGS) === 0 &&
      mapBytes >= 0 &&
      mapBytes <= MAX_MAP_BYTES
    );
  }

  private *subtree(number: number, depth: number, bounds: Bounds, visit: VisitRow): Steps {
    if (++this.pageCount % PAGES_PER_STEP === 0) yield;
    const isLeaf = depth === 1;
    const page = this.page(number, 1, isLeaf ? PageKind.LEAF : PageKind.BRANCH);
    const nodes = nodesOf(page, isLeaf);
    expect(nodes !== undefined, `page ${number}`);
    const keyOf = (node: number): Buffer => page.subarray(node + Node.KEY, keyEnd(page, node));
    for (let i = 0; i < nodes.length; i++) {
      const node = nodes[i]!;
      const [isFirst, isLast] = [i === 0, i === nodes.length - 1];
      if (isLeaf) visit(keyOf(node), this.valueOf(page, node), isFirst || isLast ? bounds : {});
      else {
        const inner = { from: isFirst ? bounds.from : keyOf(node), to: isLast ? bounds.to : keyOf(nodes[i + 1]!) };
        yield* this.subtree(page.readUIntLE(node, 6), depth - 1, inner, visit);
      }
    }
  }

  private valueOf(leaf: Buffer, node: number): Buffer {
    const at = keyEnd(leaf, node);
    const length = leaf.readUInt32LE(node);
    if (leaf.readUInt16LE(node + Node.FLAGS) === 0) return leaf.subarray(at, at + length);
    const count = int64(leaf, at + 16);
    expect(Page.CONTENT + length <= count * this.pageBytes && this.isPast(int64(leaf, at + 8)), 'a large row');
    const pages = this.page(int64(leaf, at), count, PageKind.OVERFLOW);
    expect(pages.readUInt32LE(Page.OVERFLOW_PAGES) === count, 'a large row');
    return pages.subarray(Page.CONTENT, Page.CONTENT + length);
  }

  private page(number: number, count: number, kind: number): Buffer {
    for (let i = 0; i < count; i++) {
      expect(this.isUnused(number + i), 'a reference to a page');
      this.used[(number + i) >>> 3]! |= 1 << ((number + i) & 7);
    }
    const page = this.read(number * this.pageBytes, count * this.pageBytes);
    const isOwn = int64(page, Page.NUMBER) === number && page.readUInt16LE(Page.FLAGS) === kind;
    expect(isOwn && this.isPast(int64(page, Page.TRANSACTION)), `the header of page ${number}`);
    return page;
  }

  /** LMDB would take a page of a later transaction for a dirty one, and write into its read-only mapping. */
  private isPast(transaction: number): boolean {
    return transaction >= 0 && transaction <= this.transaction;
  }

  private read(position: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length);
    expect(this.file.readSync(bytes, position) === length, 'the length of the file');
    return bytes;
  }
}

/** The offsets of a page's nodes in key order; undefined unless the nodes fill the end of the page exactly. */
function nodesOf(page: Buffer, isLeaf: boolean): Uint32Array | undefined {
  const lower = page.readUInt16LE(Page.LOWER);
  let end = Page.CONTENT + page.readUInt16LE(Page.UPPER);
  if (lower === 0 || lower % 2 !== 0 || Page.CONTENT + lower > end || end > page.length) return undefined;
  const nodes = new Uint32Array(lower / 2).map((_, i) => Page.CONTENT + page.readUInt16LE(Page.CONTENT + 2 * i));
  for (const node of nodes.slice().sort()) {
    if (node !== end || node + Node.KEY > page.length) return undefined;
    end = keyEnd(page, node);
    if (isLeaf) {
      const flags = page.readUInt16LE(node + Node.FLAGS);
      if (flags > OVERFLOW_NODE) return undefined;
      end += flags === OVERFLOW_NODE ? OVERFLOW_REFERENCE_BYTES : page.readUInt32LE(node);
    }
    end += end % 2;
  }
  return end === page.length ? nodes : undefined;
}

function keyEnd(page: Buffer, node: number): number {
  return node + Node.KEY + page.readUInt16LE(node + Node.KEY_BYTES);
}

function int64(bytes: Buffer, at: number): number {
  return bytes.readInt32LE(at + 4) * 2 ** 32 + bytes.readUInt32LE(at);
}

function expect(isValid: boolean, subject: string): asserts isValid {
  if (!isValid) throw new StoreCorruption(`${subject} is invalid`);
}
