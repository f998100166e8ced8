import { ByteReader } from '@rfs/base/bytes';
import { decodeStoredAcl } from '../inodes/stored-acl.js';
import type { StringTable } from '../rows/string-table.js';
import {
  type ChangeFeedEvent,
  FEED_EVENT_KIND_MASK,
  type FeedEventDetails,
  FeedEventDirectoryCode,
  FeedEventFlag,
  FeedEventKind,
} from './records.js';

/** The age of the log at the newest event of a row, and the bytes of all rows before it. */
export function readFeedRowHeader(value: Uint8Array): { readonly agedMs: number; readonly position: number } {
  const reader = new ByteReader(value);
  return { agedMs: reader.int64(), position: reader.int64() };
}

/** Reads the records of one row, one after the other. */
export class ChangeFeedRowReader {
  index: number;
  timeMs: number;
  kind: FeedEventKind = FeedEventKind.MKDIR;
  flags = 0;
  private path = '';
  private directory = 0;
  /** The path of the directory of the newest name that was read, and its inode id. */
  private above = '';
  private aboveId = 0;
  /** The path and the inode id of the second most recent directory. */
  private before = '';
  private beforeId = 0;
  private details: FeedEventDetails = {};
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
    this.kind = (head & FEED_EVENT_KIND_MASK) as FeedEventKind;
    this.flags = head & ~FEED_EVENT_KIND_MASK;
    this.index += reader.varint64();
    this.timeMs += reader.zigzag64();
    this.path = this.readPath();
    this.directory = this.aboveId;
    this.details = this.readDetails();
    return true;
  }

  /** The record that was read last. */
  event(): ChangeFeedEvent {
    const { index, timeMs, kind, flags, path, directory, details } = this;
    return { index, timeMs, kind, flags, path, directory, details };
  }

  /** True if the last record may have changed the paths of previously referenced directories. */
  private get hasMovedDirectory(): boolean {
    return this.kind === FeedEventKind.RENAME && (this.flags & FeedEventFlag.DIRECTORY) !== 0;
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
    if (code === FeedEventDirectoryCode.NONE) {
      this.aboveId = 0;
      // The root is never renamed, so the source of this rename was in another nameservice.
      return this.kind === FeedEventKind.RENAME ? '' : '/';
    }
    if (code !== FeedEventDirectoryCode.SAME) {
      const { above, aboveId, before, beforeId } = this;
      this.before = above;
      this.beforeId = aboveId;
      if (code === FeedEventDirectoryCode.BEFORE) {
        this.above = before;
        this.aboveId = beforeId;
      } else if (code === FeedEventDirectoryCode.MADE) {
        this.aboveId = reader.varint64();
        this.above = this.path;
      } else {
        this.aboveId = code;
        this.above = this.text();
      }
    }
    return `${this.above}/${this.text()}`;
  }

  private readDetails(): FeedEventDetails {
    const { reader, kind } = this;
    switch (kind) {
      case FeedEventKind.MKDIR:
        return this.access();
      case FeedEventKind.CREATE:
        return { ...this.access(), replication: reader.varint32(), blockSizeBytes: reader.varint64() };
      case FeedEventKind.SYMLINK:
        return { ...this.access(), target: this.text() };
      case FeedEventKind.CLOSE:
        return { lengthBytes: reader.varint64(), block: reader.varintId() };
      case FeedEventKind.TRUNCATE:
        return { lengthBytes: reader.varint64() };
      case FeedEventKind.RENAME: {
        const destination = this.readPath();
        return { destination, toDirectory: this.aboveId };
      }
      case FeedEventKind.APPEND:
      case FeedEventKind.DELETE:
        return {};
      default:
        return this.readAttribute();
    }
  }

  private readAttribute(): FeedEventDetails {
    const { reader, flags } = this;
    switch (this.kind) {
      case FeedEventKind.PERMISSION:
        return { mode: reader.uint16() };
      case FeedEventKind.OWNER: {
        const owner = this.owner(reader.varint32());
        const group = this.owner(reader.varint32());
        return {
          ...(flags & FeedEventFlag.FIRST ? { owner } : {}),
          ...(flags & FeedEventFlag.SECOND ? { group } : {}),
        };
      }
      case FeedEventKind.TIMES: {
        const mtimeMs = reader.int64();
        const atimeMs = reader.int64();
        return {
          ...(flags & FeedEventFlag.FIRST ? { mtimeMs } : {}),
          ...(flags & FeedEventFlag.SECOND ? { atimeMs } : {}),
        };
      }
      case FeedEventKind.REPLICATION:
        return { replication: reader.varint32() };
      case FeedEventKind.ACL: {
        const mode = reader.uint16();
        return { mode, acl: decodeStoredAcl(reader, reader.delimitedEnd()).entries };
      }
      case FeedEventKind.XATTR: {
        const namespace = reader.uint8();
        return { xattr: { namespace, name: this.text(), value: reader.bytesCopy(reader.varint32()) } };
      }
      case FeedEventKind.EC_POLICY:
        return { ecPolicy: this.text() };
      case FeedEventKind.STORAGE_POLICY:
        return { storagePolicy: reader.uint8() };
      default:
        return { namespaceQuota: reader.float64(), spaceQuotaBytes: reader.float64(), storageType: reader.uint8() };
    }
  }

  private access(): FeedEventDetails {
    const { reader } = this;
    return { mode: reader.uint16(), owner: this.owner(reader.varint32()), group: this.owner(reader.varint32()) };
  }
}
