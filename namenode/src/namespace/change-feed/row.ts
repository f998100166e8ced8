import { ByteReader } from '@rfs/base/bytes';
import { readAcl } from '../inodes/stored-acl.js';
import type { StringTable } from '../rows/string-table.js';
import { DirectoryCode, type FeedDetails, type FeedEvent, FeedFlag, FeedKind, KIND_BITS } from './records.js';

/** The age of the log at the newest event of a row, and the bytes of all rows before it. */
export function readHeader(value: Uint8Array): { readonly agedMs: number; readonly position: number } {
  const reader = new ByteReader(value);
  return { agedMs: reader.int64(), position: reader.int64() };
}

/** Reads the records of one row, one after the other. */
export class FeedRow {
  index: number;
  timeMs: number;
  kind: FeedKind = FeedKind.MKDIR;
  flags = 0;
  private path = '';
  private directory = 0;
  /** The path of the directory of the newest name that was read, and its inode id. */
  private above = '';
  private aboveId = 0;
  /** The path and the inode id of the second most recent directory. */
  private before = '';
  private beforeId = 0;
  private details: FeedDetails = {};
  private readonly reader: ByteReader;
  private readonly names: StringTable | undefined;
  /**
   * @param first the index in the row's key
   * @param value must not change while the row is read
   * @param names if undefined, owners and groups are omitted
   */
  constructor(first: number, value: Uint8Array, names?: StringTable) {
    this.reader = new ByteReader(value, 16);
    this.names = names;
    this.index = first;
    this.timeMs = this.reader.int64();
  }

  /** The two most recent directories, newest first; 0 for a directory whose path may have changed since. */
  get newestDirectories(): readonly [number, number] {
    return this.hasMovedDirectory ? [0, 0] : [this.aboveId, this.beforeId];
  }

  /** Continues with the row's new `value`, after records were appended to the row. */
  grown(value: Uint8Array): void {
    this.reader.reset(value, this.reader.offset);
  }

  /** Reads the next record. Returns false at the end of the row. */
  step(): boolean {
    const { reader } = this;
    if (reader.remaining === 0) return false;
    if (this.hasMovedDirectory) {
      this.aboveId = 0;
      this.beforeId = 0;
    }
    const head = reader.uint8();
    this.kind = (head & KIND_BITS) as FeedKind;
    this.flags = head & ~KIND_BITS;
    this.index += reader.varint64();
    this.timeMs += reader.zigzag64();
    this.path = this.readPath();
    this.directory = this.aboveId;
    this.details = this.readDetails();
    return true;
  }

  /** The record that was read last. */
  event(): FeedEvent {
    const { index, timeMs, kind, flags, path, directory, details } = this;
    return { index, timeMs, kind, flags, path, directory, details };
  }

  /** True if the last record may have changed the paths of previously referenced directories. */
  private get hasMovedDirectory(): boolean {
    return this.kind === FeedKind.RENAME && (this.flags & FeedFlag.DIRECTORY) !== 0;
  }

  private text(): string {
    return this.reader.utf8(this.reader.varint32());
  }

  private owner(number: number): string {
    return this.names === undefined ? '' : this.names.text(number);
  }

  private readPath(): string {
    const { reader } = this;
    const code = reader.varint64();
    if (code === DirectoryCode.NONE) {
      this.aboveId = 0;
      // The root is never renamed, so the source of this rename was in another nameservice.
      return this.kind === FeedKind.RENAME ? '' : '/';
    }
    if (code !== DirectoryCode.SAME) {
      const { above, aboveId, before, beforeId } = this;
      this.before = above;
      this.beforeId = aboveId;
      if (code === DirectoryCode.BEFORE) {
        this.above = before;
        this.aboveId = beforeId;
      } else if (code === DirectoryCode.MADE) {
        this.aboveId = reader.varint64();
        this.above = this.path;
      } else {
        this.aboveId = code;
        this.above = this.text();
      }
    }
    return `${this.above}/${this.text()}`;
  }

  private readDetails(): FeedDetails {
    const { reader, kind } = this;
    switch (kind) {
      case FeedKind.MKDIR:
        return this.access();
      case FeedKind.CREATE:
        return { ...this.access(), replication: reader.varint32(), blockSizeBytes: reader.varint64() };
      case FeedKind.SYMLINK:
        return { ...this.access(), target: this.text() };
      case FeedKind.CLOSE:
        return { lengthBytes: reader.varint64(), block: reader.varintId() };
      case FeedKind.TRUNCATE:
        return { lengthBytes: reader.varint64() };
      case FeedKind.RENAME: {
        const destination = this.readPath();
        return { destination, toDirectory: this.aboveId };
      }
      case FeedKind.APPEND:
      case FeedKind.DELETE:
        return {};
      default:
        return this.readAttribute();
    }
  }

  private readAttribute(): FeedDetails {
    const { reader, flags } = this;
    switch (this.kind) {
      case FeedKind.PERMISSION:
        return { mode: reader.uint16() };
      case FeedKind.OWNER: {
        const owner = this.owner(reader.varint32());
        const group = this.owner(reader.varint32());
        return { ...(flags & FeedFlag.FIRST ? { owner } : {}), ...(flags & FeedFlag.SECOND ? { group } : {}) };
      }
      case FeedKind.TIMES: {
        const mtimeMs = reader.int64();
        const atimeMs = reader.int64();
        return { ...(flags & FeedFlag.FIRST ? { mtimeMs } : {}), ...(flags & FeedFlag.SECOND ? { atimeMs } : {}) };
      }
      case FeedKind.REPLICATION:
        return { replication: reader.varint32() };
      case FeedKind.ACL: {
        const mode = reader.uint16();
        return { mode, acl: readAcl(reader, reader.delimitedEnd()).entries };
      }
      case FeedKind.XATTR: {
        const namespace = reader.uint8();
        return { xattr: { namespace, name: this.text(), value: reader.bytesCopy(reader.varint32()) } };
      }
      case FeedKind.EC_POLICY:
        return { ecPolicy: this.text() };
      case FeedKind.STORAGE_POLICY:
        return { storagePolicy: reader.uint8() };
      default:
        return { namespaceQuota: reader.float64(), spaceQuotaBytes: reader.float64(), storageType: reader.uint8() };
    }
  }

  private access(): FeedDetails {
    const { reader } = this;
    return { mode: reader.uint16(), owner: this.owner(reader.varint32()), group: this.owner(reader.varint32()) };
  }
}
