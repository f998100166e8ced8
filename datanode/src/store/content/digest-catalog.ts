import { ByteReader, ByteWriter } from '@rfs/base/bytes';
import { BLAKE3_BYTES, crc32c } from '@rfs/base/checksum';
import { addToMultimap } from '@rfs/base/collections';
import { catchFileNotFound } from '@rfs/base/disk';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { isMediaError } from '../disk/disk-errors.js';
import type { FileSystem } from '../disk/file-system.js';
import { SUBDIR_COUNT, subdirPath } from '../disk/layout.js';
import { writeFileRange } from './integrity.js';

/**
 * The name of the catalog file in each directory of finalized replicas. Apache's scans only look at names that begin with
 * `blk_`.
 */
const CATALOG_FILE = 'rfs-digests';

const MAGIC = Buffer.from('rfsdig01', 'latin1');
const RECORD_BYTES = 64;
const CRC_AT = 60;
/** The bit in a record's flags that marks an incompressible replica. */
const INCOMPRESSIBLE = 1;
/** A catalog file is compacted when its record count exceeds twice the number of live replicas plus this many. */
const SPARE_RECORDS = 64;

/** Describes a replica as it was finalized. The content for a given block id and generation stamp never changes. */
export interface DigestCatalogRecord {
  readonly blockId: BlockId;
  readonly generationStamp: GenerationStamp;
  readonly lengthBytes: number;
  readonly digest: Uint8Array;
  /** Set if compressing the replica saved too little space. */
  readonly isIncompressible?: true;
}

/**
 * Stores digests and lengths of the finalized replicas of one volume, in one append-only file for each directory. A
 * record is valid only while a replica with its id and generation stamp exists. So nothing has to be written here when
 * a replica is deleted, appended to or recovered. Outdated records are removed when they outnumber the valid ones. The
 * format is in docs/contributing/formats/datanode.md.
 */
export class DigestCatalog {
  private readonly files: FileSystem;
  private readonly finalized: string;
  private readonly isLive: (record: DigestCatalogRecord) => boolean;
  /** The position of the next record of each directory; 0 until its file was read. */
  private readonly ends = new Float64Array(SUBDIR_COUNT);
  private readonly liveCounts = new Int32Array(SUBDIR_COUNT);
  /** The latest running operation on each directory's catalog file. Operations on one file are serialized. */
  private readonly running = new Map<number, Promise<unknown>>();
  /** The records of each directory that wait for {@link flush}. */
  private readonly unwritten = new Map<number, DigestCatalogRecord[]>();

  /** @param isLive returns whether the volume has the finalized replica that a record describes */
  constructor(files: FileSystem, finalized: string, isLive: (record: DigestCatalogRecord) => boolean) {
    this.files = files;
    this.finalized = finalized;
    this.isLive = isLive;
  }

  /** Counts a finalized replica that was added to (+1) or removed from (-1) the directory. */
  countLive(subdir: number, change: 1 | -1): void {
    this.liveCounts[subdir]! += change;
  }

  /** Whether the directory has a finalized replica. Otherwise none of its records is valid. */
  hasReplicas(subdir: number): boolean {
    return this.liveCounts[subdir]! > 0;
  }

  /** All complete records of a directory, oldest first. */
  load(subdir: number): Promise<DigestCatalogRecord[]> {
    const unwritten = [...(this.unwritten.get(subdir) ?? [])];
    return this.serialized(subdir, async () => (await this.read(subdir)).concat(unwritten));
  }

  /** The newest digest of a replica's content; null if there is none. */
  async find(subdir: number, blockId: BlockId, generationStamp: GenerationStamp): Promise<Uint8Array | null> {
    const records = await this.load(subdir);
    const found = records.findLast((one) => one.blockId === blockId && one.generationStamp === generationStamp);
    return found?.digest ?? null;
  }

  /** Adds a record, and resolves when it has been written. */
  append(subdir: number, record: DigestCatalogRecord): Promise<void> {
    this.appendLater(subdir, record);
    return this.write(subdir);
  }

  /** Adds a record in memory, where readers of the catalog find it until it is written. */
  appendLater(subdir: number, added: DigestCatalogRecord): void {
    const record = { ...added, digest: Buffer.from(added.digest) };
    addToMultimap(this.unwritten, subdir, record);
  }

  /** Writes the records that are only in memory, and waits for earlier writes. Records that cannot be written are dropped. */
  async flush(): Promise<void> {
    const writes = [...this.unwritten.keys()].map((subdir) => this.write(subdir));
    await Promise.allSettled(this.running.values());
    await Promise.all(writes);
  }

  private write(subdir: number): Promise<void> {
    const records = this.unwritten.get(subdir)!;
    this.unwritten.delete(subdir);
    return this.serialized(subdir, async () => {
      if (this.ends[subdir] === 0) await this.read(subdir);
      const recordsHeld = (this.ends[subdir]! - MAGIC.length) / RECORD_BYTES;
      if (recordsHeld > 2 * this.liveCounts[subdir]! + SPARE_RECORDS) await this.rewrite(subdir);
      const file = await this.openForAppend(subdir);
      const position = this.ends[subdir]!;
      const bytes = position === 0 ? encodeRecords(records, MAGIC) : encodeRecords(records);
      try {
        await writeFileRange(file, bytes, position);
        this.ends[subdir] = position + bytes.length;
      } finally {
        await file.close();
      }
    });
  }

  private path(subdir: number): string {
    return `${this.finalized}/${subdirPath(subdir)}/${CATALOG_FILE}`;
  }

  private async openForAppend(subdir: number) {
    const path = this.path(subdir);
    const existing = this.ends[subdir] === 0 ? null : await catchFileNotFound(this.files.open(path, 'update'), null);
    if (existing !== null) return existing;
    // Like its records, a new file is not synced. If a power loss tears it, it counts as empty.
    await this.files.remove(path);
    this.ends[subdir] = 0;
    return this.files.open(path, 'create');
  }

  private async read(subdir: number): Promise<DigestCatalogRecord[]> {
    const bytes = await this.files.readAll(this.path(subdir)).catch((error: Error) => {
      if (!isMediaError(error)) throw error;
      // The next append replaces the file, and the block scanner computes the lost digests again.
      this.ends[subdir] = 0;
      return null;
    });
    if (bytes === null || bytes.length < MAGIC.length || !bytes.subarray(0, MAGIC.length).equals(MAGIC)) return [];
    const count = Math.floor((bytes.length - MAGIC.length) / RECORD_BYTES);
    // The next record overwrites an incomplete one at the end.
    this.ends[subdir] = Math.max(this.ends[subdir]!, MAGIC.length + count * RECORD_BYTES);
    const reader = new ByteReader(bytes);
    const records: DigestCatalogRecord[] = [];
    for (let i = 0; i < count; i++) {
      const at = MAGIC.length + i * RECORD_BYTES;
      if (crc32c(bytes.subarray(at, at + CRC_AT)) !== bytes.readUInt32BE(at + CRC_AT)) continue;
      reader.reset(bytes, at, at + RECORD_BYTES);
      const blockId = reader.id64() as BlockId;
      const generationStamp = reader.id64() as GenerationStamp;
      const lengthBytes = reader.int64();
      const record = { blockId, generationStamp, lengthBytes, digest: reader.bytes(BLAKE3_BYTES) };
      records.push(reader.uint32() & INCOMPRESSIBLE ? { ...record, isIncompressible: true } : record);
    }
    return records;
  }

  private async rewrite(subdir: number): Promise<void> {
    const newest = new Map<BlockId, DigestCatalogRecord>();
    for (const record of await this.read(subdir)) if (this.isLive(record)) newest.set(record.blockId, record);
    const bytes = encodeRecords([...newest.values()], MAGIC);
    await this.files.replace(this.path(subdir), bytes);
    this.ends[subdir] = bytes.length;
  }

  private serialized<T>(subdir: number, action: () => Promise<T>): Promise<T> {
    const before = this.running.get(subdir) ?? Promise.resolve();
    const result = before.then(action, action);
    this.running.set(subdir, result);
    const forget = () => {
      if (this.running.get(subdir) === result) this.running.delete(subdir);
    };
    result.then(forget, forget);
    return result;
  }
}

function encodeRecords(records: readonly DigestCatalogRecord[], head: Uint8Array = new Uint8Array(0)): Buffer {
  const writer = new ByteWriter(head.length + records.length * RECORD_BYTES);
  writer.bytes(head);
  for (const record of records) writer.bytes(encodeRecord(record));
  return writer.written();
}

function encodeRecord(record: DigestCatalogRecord): Buffer {
  const writer = new ByteWriter(RECORD_BYTES);
  writer.id64(record.blockId);
  writer.id64(record.generationStamp);
  writer.int64(record.lengthBytes);
  writer.bytes(record.digest);
  writer.uint32(record.isIncompressible ? INCOMPRESSIBLE : 0);
  writer.uint32(crc32c(writer.buffer.subarray(0, CRC_AT)));
  return writer.written();
}
