/**
 * The data file of a compressed replica: a header, an index and frames. The format is in
 * docs/contributing/formats/datanode.md.
 */
import { crc32c } from '@rfs/base/checksum';
import { compress, uncompressSync } from 'lz4-napi';
import { readFileRange, writeFileRange } from '../content/integrity.js';
import type { BlockFile, PageCacheAdvice, ReadCallback, ReplicaContent } from '../disk/file-system.js';
import { PAGE_BYTES, roundUpToPages } from '../disk/space.js';

const MAGIC = Buffer.from('rfscmp01', 'latin1');
const LZ4 = 1;
const [CODEC_AT, FRAME_BYTES_AT, LENGTH_AT, HEADER_CRC_AT, HEADER_BYTES] = [8, 12, 16, 24, 28];
const OFFSET_BYTES = 8;
const CRC_BYTES = 4;
/** PERF: a short read decompresses a whole frame. Frames of 64 KiB take twice as long, and make a log only 3% smaller. */
export const COMPRESSION_FRAME_BYTES: number = 32 * 1024;
const MAX_FRAME_BYTES = 1024 * 1024;
/** This many frames are read, compressed and written at a time. */
const FRAMES_PER_PIECE = 8;
/** The number of frames sampled first, so that compressed or encrypted content is rejected cheaply. */
const SAMPLE_FRAMES = 16;
const MAX_SAMPLE_RATIO = 0.98;
/** A compressed file ends this many bytes before the end of a page. */
const MARK_BYTES = 3;

/** False for the size of nearly every plain file, so a scan can recognize plain files without opening them. */
export function mayBeCompressedFileSize(sizeBytes: number): boolean {
  return sizeBytes % PAGE_BYTES === PAGE_BYTES - MARK_BYTES;
}

/** The minimum size of a compressed data file. */
export const MIN_COMPRESSED_FILE_BYTES: number = PAGE_BYTES - MARK_BYTES;

interface Header {
  readonly frameBytes: number;
  /** The length of the content. */
  readonly lengthBytes: number;
}

/** Null unless the file begins with a valid header. */
export async function readCompressedHeader(file: BlockFile): Promise<Header | null> {
  const bytes = await readFileRange(file, HEADER_BYTES, 0);
  if (bytes.length < HEADER_BYTES || !bytes.subarray(0, MAGIC.length).equals(MAGIC)) return null;
  if (crc32c(bytes.subarray(0, HEADER_CRC_AT)) !== bytes.readUInt32BE(HEADER_CRC_AT)) return null;
  const frameBytes = bytes.readUInt32BE(FRAME_BYTES_AT);
  if (bytes.readUInt32BE(CODEC_AT) !== LZ4 || frameBytes === 0 || frameBytes > MAX_FRAME_BYTES) return null;
  return { frameBytes, lengthBytes: Number(bytes.readBigUInt64BE(LENGTH_AT)) };
}

/** A region of a compressed file is damaged. The code is EIO, as for a bad sector, because the handling is the same. */
export class CorruptCompressedFileError extends Error {
  readonly code = 'EIO';

  constructor(path: string, what: string) {
    super(`${what} of the compressed replica ${path} is damaged`);
  }
}

/** Returns exactly `length` bytes of a replica's content from `position` on. The next call overwrites them. */
export type ReplicaContentReader = (position: number, length: number) => Promise<Buffer>;

/**
 * Writes content into an empty file in compressed form. Returns false, and leaves garbage, if that would take more than
 * `maxBytes`. The compression runs on other threads.
 */
export async function writeCompressed(
  file: BlockFile,
  read: ReplicaContentReader,
  lengthBytes: number,
  maxBytes: number,
): Promise<boolean> {
  const frames = Math.ceil(lengthBytes / COMPRESSION_FRAME_BYTES);
  if (frames > SAMPLE_FRAMES && !(await sampleShrinks(read, frames))) return false;
  const head = Buffer.alloc(indexAt(frames + 1));
  head.set(encodeHeader(lengthBytes));
  const piece = Buffer.allocUnsafeSlow(FRAMES_PER_PIECE * (CRC_BYTES + COMPRESSION_FRAME_BYTES));
  let end = head.length;
  for (let frame = 0; frame < frames && end <= maxBytes;) {
    const position = frame * COMPRESSION_FRAME_BYTES;
    const content = await read(position, Math.min(FRAMES_PER_PIECE * COMPRESSION_FRAME_BYTES, lengthBytes - position));
    let used = 0;
    for (let at = 0; at < content.length; at += COMPRESSION_FRAME_BYTES, frame++) {
      const payload = await payloadOf(content.subarray(at, at + COMPRESSION_FRAME_BYTES));
      head.writeBigUInt64BE(BigInt(end + used), indexAt(frame));
      used = piece.writeUInt32BE(crc32c(payload, frame), used);
      used += payload.copy(piece, used);
    }
    await writeFileRange(file, piece.subarray(0, used), end);
    end += used;
  }
  const sizeBytes = roundUpToPages(end + MARK_BYTES) - MARK_BYTES;
  if (sizeBytes > maxBytes) return false;
  head.writeBigUInt64BE(BigInt(end), indexAt(frames));
  await writeFileRange(file, Buffer.alloc(sizeBytes - end), end);
  await writeFileRange(file, head, 0);
  return true;
}

async function sampleShrinks(read: ReplicaContentReader, frames: number): Promise<boolean> {
  let bytes = 0;
  for (let sample = 0; sample < SAMPLE_FRAMES; sample++) {
    const frame = Math.floor((sample * frames) / SAMPLE_FRAMES);
    bytes += (await payloadOf(await read(frame * COMPRESSION_FRAME_BYTES, COMPRESSION_FRAME_BYTES))).length;
  }
  return bytes < MAX_SAMPLE_RATIO * SAMPLE_FRAMES * COMPRESSION_FRAME_BYTES;
}

async function payloadOf(content: Buffer): Promise<Buffer> {
  const compressed = await compress(content);
  return compressed.length < content.length ? compressed : content;
}

function encodeHeader(lengthBytes: number): Buffer {
  const bytes = Buffer.alloc(HEADER_BYTES);
  bytes.set(MAGIC);
  bytes.writeUInt32BE(LZ4, CODEC_AT);
  bytes.writeUInt32BE(COMPRESSION_FRAME_BYTES, FRAME_BYTES_AT);
  bytes.writeBigUInt64BE(BigInt(lengthBytes), LENGTH_AT);
  bytes.writeUInt32BE(crc32c(bytes.subarray(0, HEADER_CRC_AT)), HEADER_CRC_AT);
  return bytes;
}

/** Where the index has the offset of a frame. */
function indexAt(frame: number): number {
  return HEADER_BYTES + frame * OFFSET_BYTES;
}

/** The frames that one read needs, with their index entries and the end offset of the last frame. */
interface Span {
  readonly first: number;
  readonly index: Buffer;
}

/** A reusable buffer for frames read from the page cache, which reduces allocations. */
let passing = Buffer.alloc(0);

/**
 * Reads the content of a compressed file. It keeps nothing in memory: each read takes its index entries from the page
 * cache. A read that needs a damaged frame fails with a {@link CorruptCompressedFileError}.
 */
export class CompressedFile implements ReplicaContent {
  readonly descriptor = null;
  private readonly file: BlockFile;
  private readonly path: string;
  private readonly header: Header;
  private isClosed = false;

  constructor(file: BlockFile, path: string, header: Header) {
    this.file = file;
    this.path = path;
    this.header = header;
  }

  read(into: Uint8Array, position: number, done: ReadCallback, client?: string): void {
    this.readFromDisk(this.within(into, position), position, client).then(
      (count) => done(null, count),
      (error: Error) => done(error, 0),
    );
  }

  readCached(whole: Uint8Array, position: number): number {
    const into = this.within(whole, position);
    if (into.length === 0) return 0;
    const span = this.spanOf(into.length, position);
    if (this.file.readCached(span.index, indexAt(span.first)) < span.index.length) return 0;
    const storedBytes = this.storedBytes(span);
    if (storedBytes === null) return 0;
    if (passing.length < storedBytes) passing = Buffer.allocUnsafeSlow(2 * storedBytes);
    const stored = passing.subarray(0, storedBytes);
    if (this.file.readCached(stored, offsetIn(span, 0)) < storedBytes) return 0;
    return this.decode(span, stored, into, position) ? into.length : 0;
  }

  /** Applies the advice to the frames of the range. */
  async advise(advice: PageCacheAdvice, position: number, lengthBytes: number, client?: string): Promise<void> {
    const wantedBytes = Math.min(lengthBytes, this.header.lengthBytes - position);
    if (wantedBytes <= 0) return;
    // A read of the range reports the error.
    const stored = await this.locate(wantedBytes, position, client).catch(() => null);
    if (stored !== null) await this.file.advise(advice, offsetIn(stored.span, 0), stored.storedBytes, client);
  }

  close(): Promise<void> {
    this.isClosed = true;
    return this.file.close();
  }

  private async readFromDisk(into: Uint8Array, position: number, client: string | undefined): Promise<number> {
    if (into.length === 0) return 0;
    const { span, storedBytes } = await this.locate(into.length, position, client);
    const stored = await readFileRange(this.file, storedBytes, offsetIn(span, 0), client);
    if (this.decode(span, stored, into, position)) return into.length;
    throw new CorruptCompressedFileError(this.path, `a frame between ${position} and ${position + into.length}`);
  }

  /** Reads the index entries of a range that is not empty. */
  private async locate(
    lengthBytes: number,
    position: number,
    client?: string,
  ): Promise<{ span: Span; storedBytes: number }> {
    const { first, index } = this.spanOf(lengthBytes, position);
    const span = { first, index: await readFileRange(this.file, index.length, indexAt(first), client) };
    if (this.isClosed) throw new Error(`${this.path} was closed during a read`);
    const storedBytes = span.index.length < index.length ? null : this.storedBytes(span);
    if (storedBytes === null) throw new CorruptCompressedFileError(this.path, 'the index');
    return { span, storedBytes };
  }

  /** The prefix of `into` that lies within the content. */
  private within(into: Uint8Array, position: number): Uint8Array {
    return into.subarray(0, Math.max(0, this.header.lengthBytes - position));
  }

  /** Returns the span for a read. The caller must still read the span's index entries. */
  private spanOf(lengthBytes: number, position: number): Span {
    const { frameBytes } = this.header;
    const first = Math.floor(position / frameBytes);
    const end = Math.ceil((position + lengthBytes) / frameBytes);
    return { first, index: Buffer.allocUnsafe((end - first + 1) * OFFSET_BYTES) };
  }

  /** The size of the frames in the file; null when the index cannot be right. */
  private storedBytes(span: Span): number | null {
    const frames = span.index.length / OFFSET_BYTES - 1;
    for (let i = 0; i < frames; i++) {
      const payloadBytes = offsetIn(span, i + 1) - offsetIn(span, i) - CRC_BYTES;
      if (payloadBytes <= 0 || payloadBytes > this.header.frameBytes) return null;
    }
    return offsetIn(span, frames) > this.header.lengthBytes ? null : offsetIn(span, frames) - offsetIn(span, 0);
  }

  /** Fills `into` from the frames in `stored`. Returns false when one of them is damaged. */
  private decode(span: Span, stored: Buffer, into: Uint8Array, position: number): boolean {
    const { frameBytes, lengthBytes } = this.header;
    const base = offsetIn(span, 0);
    for (let i = 0, filled = 0; filled < into.length; i++) {
      const start = (span.first + i) * frameBytes;
      const frame = stored.subarray(offsetIn(span, i) - base, offsetIn(span, i + 1) - base);
      const content = decodeFrame(frame, span.first + i, Math.min(frameBytes, lengthBytes - start));
      if (content === null) return false;
      filled += content.copy(into, filled, position + filled - start);
    }
    return true;
  }
}

function offsetIn({ index }: Span, i: number): number {
  return index.readUInt32BE(i * OFFSET_BYTES) * 2 ** 32 + index.readUInt32BE(i * OFFSET_BYTES + 4);
}

/** Returns null if the frame is damaged. The CRC is seeded with the frame number, which detects a wrong offset. */
function decodeFrame(frame: Buffer, number: number, contentBytes: number): Buffer | null {
  const payload = frame.subarray(CRC_BYTES);
  if (payload.length === 0 || crc32c(payload, number) !== frame.readUInt32BE(0)) return null;
  if (payload.length === contentBytes) return payload;
  try {
    // The library allocates as much as the first four bytes say.
    const content = payload.readUInt32LE(0) === contentBytes ? uncompressSync(payload) : null;
    return content?.length === contentBytes ? content : null;
  } catch {
    return null;
  }
}
