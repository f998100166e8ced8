import { mkdirSync } from 'node:fs';
import { ScratchBuffer } from '@rfs/base/bytes';
import { StoreCorruption } from '@rfs/base/store';
import { closeOnExec } from '@rfs/base/system';
import { nativeAddon, open, type RootDatabase, type Transaction } from 'lmdb';

/**
 * Decodes the rows of ranges. Keys and values are stored unchanged. PERF: all rows of a visit are copied into the same
 * memory, so that nothing has to be allocated.
 */
class RangeCodecs {
  beforeVisit: () => void = () => undefined;
  /** The row buffers. A visitor may start a nested visit, which needs a buffer of its own. */
  private readonly rows: ReusedRow[] = [];
  private depth = 0;
  private row = new ReusedRow();

  begin(): void {
    this.beforeVisit();
    this.rows[this.depth++] = this.row;
    this.row = this.rows[this.depth] ?? new ReusedRow();
  }

  end(): void {
    this.rows[this.depth--] = this.row;
    this.row = this.rows[this.depth] as ReusedRow;
  }

  /** Copies the key in a loop, which for most keys is faster than calling a copy function. */
  readonly writeKey = (key: Uint8Array, target: Uint8Array, position: number): number => {
    let end = position;
    for (let at = 0; at < key.length; at++) target[end++] = key[at]!;
    return end;
  };

  readonly readKey = (source: Buffer, start: number, end: number): Buffer => this.row.key.copy(source, start, end);

  readonly encode = (value: Uint8Array): Uint8Array => value;

  readonly decode = (raw: Buffer): Uint8Array => this.row.value.copy(raw, 0, raw.length);
}

class ReusedRow {
  readonly key = new ScratchBuffer();
  readonly value = new ScratchBuffer();
}

// Members that are missing in lmdb's type definitions.
declare module 'lmdb' {
  const nativeAddon: {
    getBufferAddress(bytes: Uint8Array): number;
    /** Throws the error for a status that is not 0. */
    lmdbError(status: number): never;
  };
}

/** Members of the database that are missing in lmdb's type definitions. */
export interface LmdbNativeDatabase extends RootDatabase<Uint8Array, Uint8Array> {
  readonly encoder: RangeCodecs;
  readonly env: {
    /**
     * Executes instructions as one transaction, on a thread of libuv that waits for the disk. Status 0 means that the
     * changes survive a power loss.
     */
    startWriting(address: number, done: (status: number) => void): void;
  };
  resetReadTxn(): void;
  getBinaryFast(key: Uint8Array, options?: { transaction: Transaction }): Buffer | undefined;
}

/**
 * The instructions for lmdb's own writer, identified by their first number (lmdb, src/writer.cpp). PUT and REMOVE: u32
 * database, u32 length of the key, the key, at least four bytes, u32 length of the value, f64 address of the value,
 * which REMOVE ignores. GO_ON: u32 unused, f64 address of the next instruction. Each instruction starts at a multiple
 * of eight bytes. The writer marks in the first number that an instruction is done, and writes the number of the
 * transaction before END.
 */
export const LmdbWriteInstruction = { END: 0, GO_ON: 3, REMOVE: 14, PUT: 15 } as const;

/** The number that LMDB gives to the database without a name. */
export const LMDB_MAIN_DATABASE_ID = 1;

/** The sizes of a database. Its file never shrinks. */
export interface LmdbSpace {
  readonly pageBytes: number;
  /** The size of the file, and of a copy. */
  readonly fileBytes: number;
  /** The pages with rows. */
  readonly usedBytes: number;
  /** The free pages, which new rows reuse before the file grows. */
  readonly reusableBytes: number;
}

/** The sizes after the newest transaction. */
export function lmdbSpaceOf(database: LmdbNativeDatabase): LmdbSpace {
  const stats = readStats(database) as Record<
    'pageSize' | 'lastPageNumber' | 'treeBranchPageCount' | 'treeLeafPageCount' | 'overflowPages',
    number
  >;
  const pageBytes = stats.pageSize;
  const fileBytes = (stats.lastPageNumber + 1) * pageBytes;
  const usedBytes = (stats.treeBranchPageCount + stats.treeLeafPageCount + stats.overflowPages) * pageBytes;
  return { pageBytes, fileBytes, usedBytes, reusableBytes: fileBytes - usedBytes };
}

function readStats(database: LmdbNativeDatabase): unknown {
  try {
    return database.getStats();
  } catch {
    // A read that has met a damaged page leaves the shared transaction unusable. Any other error recurs.
    database.resetReadTxn();
    return database.getStats();
  }
}

/** The address of bytes in the memory of the process. */
export function memoryAddressOf(bytes: Uint8Array): number {
  return nativeAddon.getBufferAddress(bytes);
}

/** The error for a status of lmdb's writer; null when there is none. */
export function lmdbStatusToError(status: number): Error | null {
  if (status === 0) return null;
  try {
    return nativeAddon.lmdbError(status);
  } catch (error) {
    return classifyLmdbError(error as Error);
  }
}

/** MDB_MAP_FULL, MDB_READERS_FULL, MDB_TXN_FULL and MDB_MAP_RESIZED. */
const LIMIT_CODES = [-30792, -30790, -30788, -30785];

/**
 * Converts an error of lmdb to StoreCorruption, unless it comes from the system or from a limit. A damaged page can
 * cause any error, including a RangeError, which would otherwise pass for a bug that all namenodes share.
 */
export function classifyLmdbError(error: Error): Error {
  const { code } = error as { code?: unknown };
  if (typeof code === 'number' && (code > 0 || LIMIT_CODES.includes(code))) return error;
  return new StoreCorruption(`LMDB reports "${error.message}"`);
}

/** The size of the address space that is mapped at first, in bytes. The map grows with the data. */
const MAP_BYTES = 64 * 1024 * 1024;

/**
 * Opens the database in `directory`, which is created if it does not exist. The threads of one process share the
 * database.
 *
 * About lmdb's options: lmdb's default is `overlappingSync`, which is not used here. Without it, a commit first syncs
 * its pages, and then the meta page that refers to them. So after a power loss the store may be a little old, but never
 * damaged. With it, a crash in the first transaction of a store would disable all later syncing: lmdb would go back to
 * transaction 0, give the other meta page the number -1, and treat everything later as already synced. `noMemInit` does
 * not clear pages that are written anyway.
 */
export function openLmdbDatabase(directory: string): LmdbNativeDatabase {
  mkdirSync(directory, { recursive: true });
  const codecs = new RangeCodecs();
  const database = open<Uint8Array, Uint8Array>({
    path: directory,
    noSubdir: false,
    keyEncoder: codecs,
    encoder: codecs,
    encoding: 'binary',
    overlappingSync: false,
    noMemInit: true,
    cache: false,
    maxDbs: 1,
    // Each RPC worker needs up to three.
    maxReaders: 256,
    mapSize: MAP_BYTES,
  } as Parameters<typeof open>[0]) as unknown as LmdbNativeDatabase;
  // LMDB would let child processes inherit this descriptor, such as the process that runs a user's SQL.
  closeOnExec(`${directory}/data.mdb`);
  return database;
}
