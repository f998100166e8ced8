// The format of a backup file: docs/contributing/formats/store.md#backup-files.
import { ByteReader, ByteWriter, encodeToBytes, MalformedBytes } from '@rfs/base/bytes';
import { crc32c } from '@rfs/base/checksum';
import { NewerRelease, StartRefused } from '@rfs/base/failure';
import { BackupHeader } from '../../generated/backup.js';
import { NEWEST_LOG_VERSION } from '../../namespace/index.js';
import { countBackupPageRows } from './rows.js';

const MAGIC = Buffer.from('rfs backup\n');
const VERSION = 1;
const START_BYTES = MAGIC.length + 4;

const FrameKind = { HEADER: 1, ROWS: 2, END: 3 } as const;
/** u8 kind, u8 nameservice, u32 length. The checksum follows the payload. */
const FRAME_HEAD_BYTES = 6;
const CHECKSUM_BYTES = 4;
/** A page ends with the row that takes it to 1 MiB, so a frame longer than this limit is corrupt. */
const MAX_PAYLOAD_BYTES = 64 << 20;

/** Encodes the chunks of one backup, which must be written in the order of the calls. */
export class BackupEncoder {
  private checksum = 0;

  header(header: BackupHeader): Uint8Array {
    const writer = new ByteWriter(256);
    writer.bytes(MAGIC);
    writer.uint32(VERSION);
    return this.frame(FrameKind.HEADER, 0, encodeToBytes(BackupHeader, header), writer);
  }

  rows(nameservice: number, page: Uint8Array): Uint8Array {
    return this.frame(FrameKind.ROWS, nameservice, page);
  }

  end(): Uint8Array {
    return this.frame(FrameKind.END, 0, new Uint8Array(0));
  }

  private frame(
    kind: number,
    nameservice: number,
    payload: Uint8Array,
    writer = new ByteWriter(FRAME_HEAD_BYTES + payload.length + CHECKSUM_BYTES),
  ): Uint8Array {
    writer.uint8(kind);
    writer.uint8(nameservice);
    writer.uint32(payload.length);
    writer.bytes(payload);
    this.checksum = crc32c(writer.written(), this.checksum);
    writer.uint32(this.checksum);
    return writer.written();
  }
}

/** One page of a nameservice's rows, for `visitBackupPageRows`. */
export interface BackupPage {
  readonly nameservice: number;
  readonly rows: Uint8Array;
}

/** The header and the totals of a complete backup. */
export interface BackupSummary extends BackupHeader {
  readonly rowCount: number;
  readonly lengthBytes: number;
}

/**
 * Reads and checks a backup that arrives in chunks of any size. Its methods throw StartRefused for a corrupt, truncated
 * or foreign file, and NewerRelease.
 */
export class BackupDecoder {
  private readonly name: string;
  /** The section of the file that is being read, and its buffer. */
  private section: 'start' | 'frame head' | 'payload' | 'nothing more' = 'start';
  private bytes: Buffer = Buffer.alloc(START_BYTES);
  private filled = 0;
  private frame = { kind: 0, nameservice: 0, offset: 0 };
  private checksum = 0;
  private header: BackupHeader | undefined;
  private rowCount = 0;
  private lengthBytes = 0;

  /** @param name identifies the backup in error messages */
  constructor(name: string) {
    this.name = name;
  }

  /** Consumes a chunk, and returns the pages that it completes. Their checksums are verified. */
  push(chunk: Uint8Array): BackupPage[] {
    const pages: BackupPage[] = [];
    for (let at = 0; at < chunk.length;) {
      if (this.section === 'nothing more') throw this.damaged('unexpected data follows its end');
      const taken = chunk.subarray(at, at + this.bytes.length - this.filled);
      this.bytes.set(taken, this.filled);
      at += taken.length;
      this.filled += taken.length;
      this.lengthBytes += taken.length;
      if (this.filled === this.bytes.length) this.take(pages);
    }
    return pages;
  }

  /** Ends the input, and returns the summary of the backup. */
  end(): BackupSummary {
    const { header, rowCount, lengthBytes } = this;
    if (this.section === 'start') throw this.foreign();
    if (this.section === 'nothing more' && header !== undefined) return { ...header, rowCount, lengthBytes };
    throw new StartRefused(`${this.name} is truncated: it ends after ${lengthBytes} bytes. Use another backup`);
  }

  private take(pages: BackupPage[]): void {
    try {
      if (this.section === 'start') this.takeStart();
      else if (this.section === 'frame head') this.takeFrameHead();
      else this.takePayload(pages);
    } catch (error) {
      if (!(error instanceof MalformedBytes)) throw error;
      throw this.damaged(`the frame at byte ${this.frame.offset} cannot be used: ${error.message}`);
    }
  }

  private takeStart(): void {
    const { bytes } = this;
    if (!MAGIC.equals(bytes.subarray(0, MAGIC.length))) throw this.foreign();
    const version = bytes.readUInt32BE(MAGIC.length);
    if (version > VERSION) throw new NewerRelease(`${this.name} is a backup of version ${version}`, VERSION);
    this.checksum = crc32c(bytes);
    this.expect('frame head', FRAME_HEAD_BYTES);
  }

  private takeFrameHead(): void {
    const reader = new ByteReader(this.bytes);
    this.frame = { kind: reader.uint8(), nameservice: reader.uint8(), offset: this.lengthBytes - FRAME_HEAD_BYTES };
    const payloadBytes = reader.uint32();
    if (payloadBytes > MAX_PAYLOAD_BYTES) throw new MalformedBytes('it is too long');
    this.checksum = crc32c(this.bytes, this.checksum);
    this.expect('payload', payloadBytes + CHECKSUM_BYTES);
  }

  private takePayload(pages: BackupPage[]): void {
    const { kind, nameservice } = this.frame;
    const payload = this.bytes.subarray(0, -CHECKSUM_BYTES);
    this.checksum = crc32c(payload, this.checksum);
    if (this.checksum !== this.bytes.readUInt32BE(payload.length)) throw new MalformedBytes('its checksum is wrong');
    this.expect(kind === FrameKind.END ? 'nothing more' : 'frame head', FRAME_HEAD_BYTES);
    if (this.header === undefined && kind === FrameKind.HEADER) this.header = this.headerIn(payload);
    else if (kind === FrameKind.ROWS && this.header?.nameservices[nameservice] !== undefined) {
      this.rowCount += countBackupPageRows(payload);
      pages.push({ nameservice, rows: payload });
    } else if (kind !== FrameKind.END) throw new MalformedBytes('it is not expected there');
  }

  private headerIn(payload: Uint8Array): BackupHeader {
    const header = BackupHeader.decode(new ByteReader(payload), payload.length);
    if (header.nameservices.length === 0) throw new MalformedBytes('it names no nameservice');
    const newer = header.nameservices.find(({ version }) => version > NEWEST_LOG_VERSION);
    if (newer) throw new NewerRelease(`${this.name} has a namespace of version ${newer.version}`, NEWEST_LOG_VERSION);
    return header;
  }

  private expect(section: BackupDecoder['section'], lengthBytes: number): void {
    this.section = section;
    this.bytes = Buffer.allocUnsafe(lengthBytes);
    this.filled = 0;
  }

  private damaged(cause: string): StartRefused {
    return new StartRefused(`${this.name} is damaged: ${cause}. Use another backup`);
  }

  private foreign(): StartRefused {
    return new StartRefused(`${this.name} is not an rfs backup. Specify a file that was written by "rfs backup"`);
  }
}
