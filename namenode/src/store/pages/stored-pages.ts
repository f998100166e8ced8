import { closeSync, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { AssertionFailure, assert } from '@rfs/base/assert';
import type { RowVisitor } from '@rfs/base/store';
import { LMDB_FILE } from '../lmdb.js';

// The format of LMDB's file (lmdb, liblmdb/mdb.c), with little-endian numbers.
const MAGIC = 0xbeefc0de;
const VERSION = 2;
/** A page begins with u64 number, u64 transaction, u16, u16 flags, u16 length of the table of nodes, u16. */
const PAGE_HEADER_BYTES = 24;
const FLAGS = 18;
const TABLE_BYTES = 20;
const LEAF = 2;
/** The first two pages are heads. Each describes one of the last two transactions. These are the positions of its values. */
const HEAD_BYTES = 160;
const Head = { MAGIC: 24, VERSION: 28, PAGE_BYTES: 48, ROOT: 136, TRANSACTION: 152 } as const;
/**
 * A node has u32 length of the value, u16 flags, u16 length of the key, the key and the value. In a branch, the first six
 * bytes are the number of the page below, and there is no value.
 */
const NODE_HEADER_BYTES = 8;
/** The value is on pages of its own, and the node contains the u64 number of the first one. */
const ELSEWHERE = 1;
/** The root of a tree without rows, as a number. */
const NOWHERE = 2 ** 64;

/**
 * Reads rows directly from the pages of LMDB's file. PERF: after a start, the namenode reads all files and blocks. One
 * call of lmdb for each row takes several times as long.
 *
 * The rows are those of the newest finished transaction. A view of the store (`openLmdbView`) must be opened first, and stay
 * open. LMDB does not change the pages of the view's transaction then, nor those of later ones.
 */
export class StoredPages {
  private readonly path: string;
  private readonly file: number;
  private readonly pageBytes: number;
  private readonly root: number;
  /** The present page of each level of the tree, and its number. The next visit usually begins on these pages. */
  private readonly levels: Buffer[] = [];
  private readonly numbers: number[] = [];

  constructor(folder: string) {
    this.path = join(folder, LMDB_FILE);
    this.file = openSync(this.path, 'r');
    const first = this.readHead(0);
    this.pageBytes = first.readUInt32LE(Head.PAGE_BYTES);
    const second = this.readHead(this.pageBytes);
    const isFirst = first.readBigUInt64LE(Head.TRANSACTION) > second.readBigUInt64LE(Head.TRANSACTION);
    this.root = Number((isFirst ? first : second).readBigUInt64LE(Head.ROOT));
  }

  /** Visits the rows from `from` (included) to `to` (excluded) in order, until `visit` returns false. */
  visit(from: Uint8Array, to: Uint8Array, visit: RowVisitor): void {
    if (this.root !== NOWHERE) this.visitPage(this.root, 0, from, to, visit);
  }

  close(): void {
    closeSync(this.file);
  }

  /** Reads until it gets the same twice, because a transaction may write the head at this moment. */
  private readHead(position: number): Buffer {
    const [head, again] = [Buffer.alloc(HEAD_BYTES), Buffer.alloc(HEAD_BYTES)];
    do {
      this.read(head, position);
      this.read(again, position);
    } while (!head.equals(again));
    const known = head.readUInt32LE(Head.MAGIC) === MAGIC && head.readUInt16LE(Head.VERSION) === VERSION;
    assert(known, `${this.path} has a format of LMDB that this program does not know`);
    return head;
  }

  /** A bound is null when all rows of the page are within it. Returns false when the visit is over. */
  private visitPage(
    number: number,
    level: number,
    from: Uint8Array | null,
    to: Uint8Array | null,
    visit: RowVisitor,
  ): boolean {
    if (level === this.levels.length) this.levels.push(Buffer.alloc(this.pageBytes));
    const page = this.levels[level] as Buffer;
    if (this.numbers[level] !== number) {
      // A read that fails may leave a part of the page.
      this.numbers[level] = NOWHERE;
      this.read(page, number * this.pageBytes);
      this.numbers[level] = number;
    }
    const isLeaf = (uint16(page, FLAGS) & LEAF) !== 0;
    const count = uint16(page, TABLE_BYTES) >> 1;
    const first = from === null ? 0 : firstFrom(page, isLeaf, from, count);
    const end = to === null ? count : endBefore(page, isLeaf, to, count);
    for (let at = first; at < end; at++) {
      const node = nodeAt(page, at);
      if (isLeaf) {
        if (!this.visitNode(page, node, visit)) return false;
      } else {
        const below = page.readUIntLE(node, 6);
        if (!this.visitPage(below, level + 1, at === first ? from : null, at === end - 1 ? to : null, visit))
          return false;
      }
    }
    return end === count;
  }

  private visitNode(page: Buffer, node: number, visit: RowVisitor): boolean {
    const key = node + NODE_HEADER_BYTES;
    const value = key + keyBytes(page, node);
    const length = uint16(page, node) | (uint16(page, node + 2) << 16);
    if ((uint16(page, node + 4) & ELSEWHERE) === 0) return visit(page, key, value, value + length);
    const bytes = Buffer.alloc(value - key + length);
    page.copy(bytes, 0, key, value);
    const first = Number(page.readBigUInt64LE(value)) * this.pageBytes;
    this.read(bytes.subarray(value - key), first + PAGE_HEADER_BYTES);
    return visit(bytes, 0, value - key, bytes.length);
  }

  private read(into: Buffer, position: number): void {
    const got = readSync(this.file, into, 0, into.length, position);
    // PERF: this does not use `assert`, because the message would be built on every call.
    if (got < into.length) throw new AssertionFailure(`${this.path} ends at byte ${position + got}`);
  }
}

/** PERF: V8 looks up the methods of a Buffer at each call, even in optimized code. */
function uint16(page: Buffer, at: number): number {
  return page[at]! | (page[at + 1]! << 8);
}

/** The position of a node in its page. */
function nodeAt(page: Buffer, index: number): number {
  return uint16(page, PAGE_HEADER_BYTES + 2 * index) + PAGE_HEADER_BYTES;
}

function keyBytes(page: Buffer, node: number): number {
  return uint16(page, node + 6);
}

function compareKey(page: Buffer, node: number, key: Uint8Array): number {
  const start = node + NODE_HEADER_BYTES;
  return page.compare(key, 0, key.length, start, start + keyBytes(page, node));
}

/** The first node with rows from `from` on. */
function firstFrom(page: Buffer, isLeaf: boolean, from: Uint8Array, count: number): number {
  const at = lowerBound(page, from, firstWithKey(isLeaf), count);
  return isLeaf || (at < count && compareKey(page, nodeAt(page, at), from) === 0) ? at : at - 1;
}

/** The number of nodes with rows below `to`. */
function endBefore(page: Buffer, isLeaf: boolean, to: Uint8Array, count: number): number {
  const first = firstWithKey(isLeaf);
  const isCut = first < count && compareKey(page, nodeAt(page, count - 1), to) >= 0;
  return isCut ? lowerBound(page, to, first, count) : count;
}

/** The key of a branch's first node does not count: the node is for everything below the second one. */
function firstWithKey(isLeaf: boolean): number {
  return isLeaf ? 0 : 1;
}

/** The first of the nodes from `low` to `high` whose key is not below `key`. */
function lowerBound(page: Buffer, key: Uint8Array, low: number, high: number): number {
  let [first, end] = [low, high];
  while (first < end) {
    const middle = (first + end) >> 1;
    if (compareKey(page, nodeAt(page, middle), key) < 0) first = middle + 1;
    else end = middle;
  }
  return first;
}
