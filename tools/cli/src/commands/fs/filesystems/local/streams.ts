import type { FileHandle } from 'node:fs/promises';
import { crc32 } from 'node:zlib';
import type { ByteSink, ByteSource } from '../contract.js';
import { translateLocalFsError } from './errors.js';

const PIECE_BYTES = 1024 * 1024;
/** PERF: buffers grow with the file. Whole pieces for each small file would cause frequent full garbage collections. */
const FIRST_PIECE_BYTES = 16 * 1024;
const NO_BYTES = Buffer.alloc(0);

/** Reads a local file, a pipe or a device. While one piece is processed, the next one is read into a second buffer. */
export class LocalFileSource implements ByteSource {
  private readonly file: FileHandle;
  private readonly path: string;
  /** Null for a read from the start, because a pipe has no positions. */
  private position: number | null;
  private remainingBytes: number;
  private closed = false;

  constructor(file: FileHandle, path: string, fromByte: number, lengthBytes: number) {
    this.file = file;
    this.path = path;
    this.position = fromByte === 0 ? null : fromByte;
    this.remainingBytes = lengthBytes;
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Uint8Array, void> {
    let current = Buffer.allocUnsafeSlow(FIRST_PIECE_BYTES);
    let other = Buffer.allocUnsafeSlow(FIRST_PIECE_BYTES);
    let reading = this.fill(current);
    try {
      for (;;) {
        const length = await reading;
        if (length === 0) return;
        if (length === current.length && other.length < PIECE_BYTES)
          other = Buffer.allocUnsafeSlow(Math.min(PIECE_BYTES, 4 * length));
        reading = this.fill(other);
        yield current.subarray(0, length);
        [current, other] = [other, current];
      }
    } finally {
      // A read that has started must end before the file is closed. Its error no longer matters.
      await reading.catch(() => 0);
    }
  }

  async close(): Promise<void> {
    if (this.closed) return;
    this.closed = true;
    await this.file.close();
  }

  private async fill(buffer: Buffer): Promise<number> {
    const wanted = Math.min(buffer.length, this.remainingBytes);
    if (wanted <= 0) return 0;
    try {
      const { bytesRead } = await this.file.read(buffer, 0, wanted, this.position);
      if (this.position !== null) this.position += bytesRead;
      this.remainingBytes -= bytesRead;
      return bytesRead;
    } catch (error) {
      throw translateLocalFsError(error, this.path);
    }
  }
}

/** Writes a local file. While one buffer is being written, the other one is filled. */
export class LocalFileSink implements ByteSink {
  private readonly file: FileHandle;
  private readonly path: string;
  private readonly durable: boolean;
  private readonly checksums: ChecksumFile | undefined;
  private buffer = NO_BYTES;
  private other = NO_BYTES;
  private filled = 0;
  private writing: Promise<unknown> = Promise.resolve();
  private closed = false;

  constructor(file: FileHandle, path: string, durable: boolean, checksums?: ChecksumFile) {
    this.durable = durable;
    this.file = file;
    this.path = path;
    this.checksums = checksums;
  }

  async write(chunk: Uint8Array): Promise<void> {
    for (let at = 0; at < chunk.length;) {
      const length = Math.min(chunk.length - at, PIECE_BYTES - this.filled);
      if (this.filled + length > this.buffer.length) this.grow(this.filled + length);
      this.buffer.set(length === chunk.length ? chunk : chunk.subarray(at, at + length), this.filled);
      this.filled += length;
      at += length;
      if (this.filled === PIECE_BYTES) await this.flush();
    }
  }

  async close(): Promise<void> {
    if (this.closed) return;
    this.closed = true;
    try {
      await this.flush();
      await this.settled();
      if (this.durable) await this.file.sync();
      await this.checksums?.close();
    } catch (error) {
      throw translateLocalFsError(error, this.path);
    } finally {
      await this.file.close();
    }
  }

  async abort(): Promise<void> {
    if (this.closed) return;
    this.closed = true;
    // An error of the last piece is either known already or no longer matters.
    await this.writing.catch(() => undefined);
    await this.checksums?.close();
    await this.file.close();
  }

  private grow(neededBytes: number): void {
    const larger = Buffer.allocUnsafeSlow(Math.min(PIECE_BYTES, Math.max(neededBytes, 4 * this.buffer.length)));
    this.buffer.copy(larger, 0, 0, this.filled);
    this.buffer = larger;
  }

  /** Waits until the previous buffer is written, and then starts to write this one. */
  private async flush(): Promise<void> {
    await this.settled();
    const full = this.buffer.subarray(0, this.filled);
    this.writing = this.send(full);
    // The next caller that waits gets the error. Until then, it must not count as unhandled.
    this.writing.catch(() => undefined);
    [this.buffer, this.other] = [this.other, this.buffer];
    this.filled = 0;
  }

  private async send(bytes: Buffer): Promise<void> {
    for (let at = 0; at < bytes.length;) {
      const { bytesWritten } = await this.file.write(bytes, at, bytes.length - at);
      at += bytesWritten;
    }
    await this.checksums?.add(bytes);
  }

  private async settled(): Promise<void> {
    try {
      await this.writing;
    } catch (error) {
      throw translateLocalFsError(error, this.path);
    }
  }
}

const CHUNK_BYTES = 512;
export const CHECKSUM_FILE_MAGIC = Buffer.from('crc\0', 'latin1');

/** The checksum file `.name.crc` of a local file: the CRC32 of every 512 bytes (ChecksumFileSystem). */
export class ChecksumFile {
  private readonly file: FileHandle;
  private sums: number[] = [];
  private crc = 0;
  private inChunk = 0;

  private constructor(file: FileHandle) {
    this.file = file;
  }

  /** Starts a checksum file in a file that was just created. */
  static async start(file: FileHandle): Promise<ChecksumFile> {
    const head = Buffer.alloc(8);
    CHECKSUM_FILE_MAGIC.copy(head);
    head.writeUInt32BE(CHUNK_BYTES, 4);
    await file.write(head);
    return new ChecksumFile(file);
  }

  async add(bytes: Uint8Array): Promise<void> {
    for (let at = 0; at < bytes.length;) {
      const end = Math.min(bytes.length, at + CHUNK_BYTES - this.inChunk);
      this.crc = crc32(bytes.subarray(at, end), this.crc);
      this.inChunk += end - at;
      at = end;
      if (this.inChunk === CHUNK_BYTES) this.endChunk();
    }
    if (this.sums.length >= CHUNK_BYTES) await this.writeSums();
  }

  async close(): Promise<void> {
    if (this.inChunk > 0) this.endChunk();
    await this.writeSums();
    await this.file.close();
  }

  private endChunk(): void {
    this.sums.push(this.crc);
    this.crc = 0;
    this.inChunk = 0;
  }

  private async writeSums(): Promise<void> {
    const bytes = Buffer.alloc(this.sums.length * 4);
    for (const [index, sum] of this.sums.entries()) bytes.writeUInt32BE(sum, index * 4);
    this.sums = [];
    await this.file.write(bytes);
  }
}
