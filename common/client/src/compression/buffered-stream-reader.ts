import { ByteReader, ByteWriter, MalformedBytes } from '@rfs/base/bytes';

const MIN_HELD_BYTES = 64 * 1024;

/** Provides bytes in any length that a format needs, from a source that delivers them in pieces. */
export class BufferedStreamReader {
  private readonly pieces: AsyncIterator<Uint8Array>;
  private held: Uint8Array = new Uint8Array(0);
  private ended = false;

  constructor(source: AsyncIterable<Uint8Array>) {
    this.pieces = source[Symbol.asyncIterator]();
  }

  /** The next bytes, without taking them: `count` bytes, or fewer at the end. */
  async peek(count: number): Promise<Uint8Array> {
    if (this.held.length < count && !this.ended) await this.fetch(count);
    return this.held.subarray(0, count);
  }

  /** Skips `count` bytes that were already seen. */
  drop(count: number): void {
    this.held = this.held.subarray(count);
  }

  /** Takes exactly `count` bytes. Throws MalformedBytes when there are fewer. */
  async take(count: number): Promise<Uint8Array> {
    const bytes = await this.peek(count);
    if (bytes.length < count) throw new MalformedBytes(`the data ends ${count - bytes.length} bytes too early`);
    this.drop(count);
    return bytes;
  }

  async reader(count: number): Promise<ByteReader> {
    return new ByteReader(await this.take(count));
  }

  async atEnd(): Promise<boolean> {
    return (await this.peek(1)).length === 0;
  }

  /** The remaining bytes, piece by piece. A piece is valid until the next one is requested. */
  async *rest(): AsyncGenerator<Uint8Array, void> {
    yield this.held;
    for (let next = await this.pieces.next(); !next.done; next = await this.pieces.next()) yield next.value;
  }

  /**
   * Reads until there are at least `count` bytes. The pieces are copied, because their memory is reused for the next
   * ones.
   */
  private async fetch(count: number): Promise<void> {
    const gathered = new ByteWriter(Math.max(this.held.length * 2, MIN_HELD_BYTES));
    gathered.bytes(this.held);
    while (gathered.offset < count) {
      const next = await this.pieces.next();
      if (next.done) {
        this.ended = true;
        break;
      }
      gathered.bytes(next.value);
    }
    this.held = gathered.written();
  }
}
