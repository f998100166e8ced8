import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { type ByteReader, MalformedBytes } from '@rfs/base/bytes';

const PAGE_BYTES = 16 << 10;
/** At most 256 MiB of a file are in memory. */
const CACHED_PAGES = 16 << 10;

/** Reads a file of any size at any offset, through a cache of a fixed size. */
export class PagedFile {
  readonly sizeBytes: number;
  private readonly descriptor: number;
  private readonly pages = new Array<Buffer | undefined>(CACHED_PAGES).fill(undefined);
  private readonly numbers = new Float64Array(CACHED_PAGES).fill(-1);

  constructor(path: string) {
    this.descriptor = openSync(path, 'r');
    this.sizeBytes = fstatSync(this.descriptor).size;
  }

  /**
   * Points `reader` at a range of the file. The buffer is never overwritten. Throws MalformedBytes if the range exceeds
   * the file.
   */
  show(reader: ByteReader, offset: number, length: number): void {
    if (!(offset >= 0 && offset + length <= this.sizeBytes)) throw new MalformedBytes('the file ends too early');
    const start = offset % PAGE_BYTES;
    if (start + length > PAGE_BYTES) {
      reader.reset(this.read(offset, length));
      return;
    }
    const number = (offset - start) / PAGE_BYTES;
    const slot = number % CACHED_PAGES;
    if (this.numbers[slot] !== number) {
      this.pages[slot] = this.read(offset - start, Math.min(PAGE_BYTES, this.sizeBytes - offset + start));
      this.numbers[slot] = number;
    }
    reader.reset(this.pages[slot] as Buffer, start, start + length);
  }

  close(): void {
    closeSync(this.descriptor);
  }

  private read(offset: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length);
    for (let done = 0; done < length;) {
      const count = readSync(this.descriptor, bytes, done, length - done, offset + done);
      if (count === 0) throw new MalformedBytes('the file has become shorter while it was read');
      done += count;
    }
    return bytes;
  }
}
